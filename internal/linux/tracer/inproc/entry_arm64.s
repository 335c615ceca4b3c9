//go:build linux

#include "go_asm.h"
#include "textflag.h"

// These routines never run in place. Install copies each to its address in the region. Offsets must stay small enough
// for their instructions: the assembler would load a larger one from after the end of the routine.

#define SYS_clock_gettime 113
#define SYS_rt_sigreturn 139
#define SYS_getpid 172

#define END(variable, routine) \
	WORD $const_routineEnd; DATA variable+0(SB)/8, $routine(SB); GLOBL variable(SB), NOPTR, $8

#define STACK_TOP (const_SharedAddress+Shared_Stack+const_stackSize)

// SAVE_LIVE and LOAD_LIVE move the state that stays in the CPU while a context is live. They overwrite R0.
#define SAVE_LIVE(context) \
	MRS TPIDR_EL0, R0; MOVD R0, Context_TLS(context); \
	MRS FPSR, R0; MOVW R0, Context_FPSR(context); \
	MRS FPCR, R0; MOVW R0, Context_FPCR(context); \
	ADD $Context_V, context, R0; \
	VST1.P [V0.D2, V1.D2, V2.D2, V3.D2], 64(R0); VST1.P [V4.D2, V5.D2, V6.D2, V7.D2], 64(R0); \
	VST1.P [V8.D2, V9.D2, V10.D2, V11.D2], 64(R0); VST1.P [V12.D2, V13.D2, V14.D2, V15.D2], 64(R0); \
	VST1.P [V16.D2, V17.D2, V18.D2, V19.D2], 64(R0); VST1.P [V20.D2, V21.D2, V22.D2, V23.D2], 64(R0); \
	VST1.P [V24.D2, V25.D2, V26.D2, V27.D2], 64(R0); VST1.P [V28.D2, V29.D2, V30.D2, V31.D2], 64(R0)
#define LOAD_LIVE(context) \
	MOVD Context_TLS(context), R0; MSR R0, TPIDR_EL0; \
	MOVWU Context_FPSR(context), R0; MSR R0, FPSR; \
	MOVWU Context_FPCR(context), R0; MSR R0, FPCR; \
	ADD $Context_V, context, R0; \
	VLD1.P 64(R0), [V0.D2, V1.D2, V2.D2, V3.D2]; VLD1.P 64(R0), [V4.D2, V5.D2, V6.D2, V7.D2]; \
	VLD1.P 64(R0), [V8.D2, V9.D2, V10.D2, V11.D2]; VLD1.P 64(R0), [V12.D2, V13.D2, V14.D2, V15.D2]; \
	VLD1.P 64(R0), [V16.D2, V17.D2, V18.D2, V19.D2]; VLD1.P 64(R0), [V20.D2, V21.D2, V22.D2, V23.D2]; \
	VLD1.P 64(R0), [V24.D2, V25.D2, V26.D2, V27.D2]; VLD1.P 64(R0), [V28.D2, V29.D2, V30.D2, V31.D2]

// guestClock is the vDSO's clock_gettime. The budget makes a loop that only watches the clock stop eventually.
TEXT guestClock<>(SB), NOSPLIT|NOFRAME, $0-0
	MOVD  $const_SharedAddress, R2
	CMPW  $7, R0
	BHI   slow
	MOVD  Shared_Budget(R2), R3
	SUBS  $1, R3
	MOVD  R3, Shared_Budget(R2)
	BMI   slow
	MOVD  Shared_Now(R2), R3
	ADD   $const_ClockCost, R3
	MOVD  R3, Shared_Now(R2)
	ADD   R0.UXTW<<3, R2, R2
	MOVD  Shared_Offsets(R2), R4
	ADD   R4, R3
	MOVD  $1000000000, R4
	UDIV  R4, R3, R5
	MSUB  R4, R3, R5, R3
	STP   (R5, R3), (R1)
	MOVD  ZR, R0
	RET

slow:
	MOVD $SYS_clock_gettime, R8
	SVC
	RET
	END(·clockRoutine, guestClock<>)

// guestEntry replaces an SVC instruction. R8 holds DataAddress plus the number of the call, and leads to the original
// R16 and R17. R16 points to the thunk's own SVC, after which come a branch and the address at which to continue.
// Like SVC, the routine does not use the thread's stack.
TEXT guestEntry<>(SB), NOSPLIT|NOFRAME, $0-0
	MOVD $const_SharedAddress, R17
	MOVD Shared_Live(R17), R17
	MOVD R16, Context_direct(R17)
	ADD  $Context_Registers, R17
	STP  (R0, R1), (0*8)(R17)
	STP  (R2, R3), (2*8)(R17)
	STP  (R4, R5), (4*8)(R17)
	STP  (R6, R7), (6*8)(R17)
	LDP  const_SpillOffset(R8), (R0, R1)
	AND  $(const_Calls-1), R8
	STP  (R8, R9), (8*8)(R17)
	STP  (R10, R11), (10*8)(R17)
	STP  (R12, R13), (12*8)(R17)
	STP  (R14, R15), (14*8)(R17)
	STP  (R0, R1), (16*8)(R17)
	STP  (R18_PLATFORM, R19), (18*8)(R17)
	STP  (R20, R21), (20*8)(R17)
	STP  (R22, R23), (22*8)(R17)
	STP  (R24, R25), (24*8)(R17)
	STP  (R26, R27), (26*8)(R17)
	STP  (g, R29), (28*8)(R17)
	MOVD R30, (30*8)(R17)
	MOVD RSP, R0
	MOVD R0, Registers_SP(R17)
	MOVD 8(R16), R0
	MOVD R0, Registers_IP(R17)
	MOVD R8, Registers_Call(R17)

	// Of the other bits, only SSBS is set in a thread, and by the kernel.
	MRS  NZCV, R0
	MOVD Registers_Flags(R17), R1
	AND  $(1<<12), R1
	ORR  R1, R0
	MOVD R0, Registers_Flags(R17)
	MOVD $const_callerAddress, R0
	JMP  (R0)
	END(·entryRoutine, guestEntry<>)

// guestCaller calls Schedule. The live context must be that of the current thread.
TEXT guestCaller<>(SB), NOSPLIT|NOFRAME, $0-0
	MOVD $const_SharedAddress, R2
	MOVD Shared_Live(R2), R1
	SAVE_LIVE(R1)
	ADD  $Shared_Goroutine, R2, g
	MOVD $((STACK_TOP-64)&~15), R0 // the callee may spill its argument
	MOVD R0, RSP
	MOVD R2, R0
	MOVD $const_ScheduleAddress, R1
	CALL (R1)
	MOVD $const_RecoverAddress, R0
	JMP  (R0)
	END(·callerRoutine, guestCaller<>)

// guestRecover follows Schedule, also if that has faulted on a bad argument.
TEXT guestRecover<>(SB), NOSPLIT|NOFRAME, $0-0
	MOVD $const_SharedAddress, R9
	MOVD Shared_Live(R9), R1
	LOAD_LIVE(R1)
	MOVD (Shared_transfer+transfer_call)(R9), R8
	CBZ  R8, done
	MOVD ZR, (Shared_transfer+transfer_call)(R9)
	MOVD (Shared_transfer+transfer_fd)(R9), R0
	MOVD (Shared_transfer+transfer_buffer)(R9), R1
	MOVD (Shared_transfer+transfer_size)(R9), R2
	MOVD (Shared_transfer+transfer_offset)(R9), R3
	MOVD $const_realCallAddress, R4
	CALL (R4)
	SUB  R0, R2
	MOVD Shared_Shortfall(R9), R0
	ORR  R2, R0
	MOVD R0, Shared_Shortfall(R9)

done:
	MOVD $const_SwitchAddress, R0
	JMP  (R0)
	END(·recoverRoutine, guestRecover<>)

// guestSwitch makes Shared.Next the live context. It then continues that thread, calls Schedule or stops the process.
TEXT guestSwitch<>(SB), NOSPLIT|NOFRAME, $0-0
again:
	MOVD $const_SharedAddress, R9
	MOVD Shared_Live(R9), R1
	MOVD Shared_Next(R9), R2
	SAVE_LIVE(R1)
	CMP  R1, R2
	BEQ  switched
	MOVD R2, Shared_Live(R9)
	LOAD_LIVE(R2)

switched:
	MOVBU Shared_Reschedule(R9), R0
	CBZ   R0, chosen
	MOVB  ZR, Shared_Reschedule(R9)
	MOVD  $const_callerAddress, R0
	JMP   (R0)

chosen:
	MOVBU Shared_Stop(R9), R0
	CBZ   R0, continue
	MOVB  R0, Shared_Parked(R9)
	MOVD  $SYS_getpid, R8 // any harmless call that the filter stops
	SVC
	JMP   again

continue:
	MOVD R2, RSP
	MOVD $SYS_rt_sigreturn, R8
	MOVD $const_realCallAddress, R0
	JMP  (R0)
	END(·switchRoutine, guestSwitch<>)

TEXT guestRealCall<>(SB), NOSPLIT|NOFRAME, $0-0
	SVC
	RET
	END(·realCallRoutine, guestRealCall<>)
