//go:build linux

#include "go_asm.h"
#include "textflag.h"

// These routines never run in place. Install copies each to its address in the region.

#define SYS_getpid 39
#define SYS_arch_prctl 158
#define SYS_clock_gettime 228
#define ARCH_SET_GS 0x1001
#define ARCH_SET_FS 0x1002

#define END(variable, routine) \
	LONG $const_routineEnd; DATA variable+0(SB)/8, $routine(SB); GLOBL variable(SB), NOPTR, $8

#define STACK_TOP (const_SharedAddress+Shared_Stack+const_stackSize)

#define EACH_XMM(op) \
	op(X0, 0); op(X1, 1); op(X2, 2); op(X3, 3); op(X4, 4); op(X5, 5); op(X6, 6); op(X7, 7); \
	op(X8, 8); op(X9, 9); op(X10, 10); op(X11, 11); op(X12, 12); op(X13, 13); op(X14, 14); op(X15, 15)
#define SAVE_XMM(r, i) MOVUPS r, (Shared_CPU+CPU_XMM+16*i)(AX)
#define LOAD_XMM(r, i) MOVUPS (Shared_CPU+CPU_XMM+16*i)(AX), r

// EACH_GENERAL leaves out R11, which points to the context.
#define EACH_GENERAL(op) \
	op(AX, Registers_AX); op(BX, Registers_BX); op(CX, Registers_CX); op(DX, Registers_DX); op(SI, Registers_SI); \
	op(DI, Registers_DI); op(BP, Registers_BP); op(R8, Registers_R8); op(R9, Registers_R9); op(R10, Registers_R10); \
	op(R12, Registers_R12); op(R13, Registers_R13); op(R14, Registers_R14); op(R15, Registers_R15); op(SP, Registers_SP)
#define SAVE(r, offset) MOVQ r, offset(R11)
#define LOAD(r, offset) MOVQ offset(R11), r

// guestClock is the vDSO's clock_gettime. The budget makes a loop that only watches the clock stop eventually.
TEXT guestClock<>(SB), NOSPLIT|NOFRAME, $0-0
	MOVQ $const_SharedAddress, R8
	CMPL DI, $7
	JHI  slow
	DECQ Shared_Budget(R8)
	JMI  slow
	ADDQ $const_ClockCost, Shared_Now(R8)
	MOVQ Shared_Now(R8), AX
	MOVL DI, DI
	ADDQ Shared_Offsets(R8)(DI*8), AX
	XORL DX, DX
	MOVL $1000000000, CX
	DIVQ CX
	MOVQ AX, 0(SI)
	MOVQ DX, 8(SI)
	XORL AX, AX
	RET

slow:
	MOVL $SYS_clock_gettime, AX
	SYSCALL
	RET
	END(·clockRoutine, guestClock<>)

// guestEntry replaces a SYSCALL instruction. CX holds the address after that instruction. Like SYSCALL, it overwrites
// only CX and R11, and does not use the thread's stack.
TEXT guestEntry<>(SB), NOSPLIT|NOFRAME, $0-0
	MOVQ $const_SharedAddress, R11
	MOVQ Shared_Live(R11), R11
	EACH_GENERAL(SAVE)
	MOVQ AX, Registers_Call(R11)
	MOVQ CX, Registers_IP(R11)
	MOVQ $STACK_TOP, SP
	PUSHFQ
	POPQ BX
	MOVQ BX, Registers_Flags(R11)
	MOVQ BX, Registers_R11(R11)
	MOVQ $const_SharedAddress, AX
	CMPB (Shared_CPU+CPU_HasBaseInstructions)(AX), $0
	JEQ  schedule
	RDFSBASEQ BX
	MOVQ BX, Registers_FSBase(R11)
	RDGSBASEQ BX
	MOVQ BX, Registers_GSBase(R11)

schedule:
	MOVQ $const_callerAddress, BX
	JMP  BX
	END(·entryRoutine, guestEntry<>)

// guestCaller calls Schedule. The live context must be that of the current thread.
TEXT guestCaller<>(SB), NOSPLIT|NOFRAME, $0-0
	CLD
	MOVQ $const_SharedAddress, AX

	// Compiled Go uses no vector state but the lower halves of these registers.
	EACH_XMM(SAVE_XMM)
	XORPS X15, X15
	LEAQ  Shared_Goroutine(AX), R14
	MOVQ  $(STACK_TOP-64), SP       // the callee may spill its argument
	MOVQ  $const_ScheduleAddress, BX
	CALL  BX
	MOVQ  $const_RecoverAddress, BX
	JMP   BX
	END(·callerRoutine, guestCaller<>)

// guestRecover follows Schedule, also if that has faulted on a bad argument.
TEXT guestRecover<>(SB), NOSPLIT|NOFRAME, $0-0
	MOVQ $const_SharedAddress, AX
	EACH_XMM(LOAD_XMM)
	MOVQ AX, R12
	MOVQ (Shared_transfer+transfer_call)(R12), AX
	TESTQ AX, AX
	JEQ  done
	MOVQ $0, (Shared_transfer+transfer_call)(R12)
	MOVQ (Shared_transfer+transfer_fd)(R12), DI
	MOVQ (Shared_transfer+transfer_buffer)(R12), SI
	MOVQ (Shared_transfer+transfer_size)(R12), DX
	MOVQ (Shared_transfer+transfer_offset)(R12), R10
	MOVQ $const_realCallAddress, BX
	CALL BX
	SUBQ AX, DX
	ORQ  DX, Shared_Shortfall(R12)

done:
	MOVQ $const_SwitchAddress, BX
	JMP  BX
	END(·recoverRoutine, guestRecover<>)

// guestSwitch makes Shared.Next the live context. It then continues that thread, calls Schedule or stops the process.
TEXT guestSwitch<>(SB), NOSPLIT|NOFRAME, $0-0
again:
	MOVQ $STACK_TOP, SP
	MOVQ $const_SharedAddress, BX
	MOVQ Shared_Live(BX), R12
	MOVQ Shared_Next(BX), R13
	CMPQ R12, R13
	JEQ  switched
	MOVQ R13, Shared_Live(BX)
	XORL DX, DX
	MOVL (Shared_CPU+CPU_VectorMask)(BX), AX
	TESTL AX, AX
	JEQ  legacy
	XSAVE64 Context_Vector(R12)
	XRSTOR64 Context_Vector(R13)
	JMP  bases

legacy:
	FXSAVE64 Context_Vector(R12)
	FXRSTOR64 Context_Vector(R13)

bases:
	MOVQ $const_realCallAddress, R14
	MOVQ Registers_GSBase(R13), SI
	CMPQ SI, Registers_GSBase(R12)
	JEQ  fs
	MOVL $SYS_arch_prctl, AX
	MOVL $ARCH_SET_GS, DI
	CALL R14

fs:
	MOVQ Registers_FSBase(R13), SI
	CMPB (Shared_CPU+CPU_HasBaseInstructions)(BX), $0
	JEQ  fsByCall
	WRFSBASEQ SI
	JMP  switched

fsByCall:
	MOVL $SYS_arch_prctl, AX
	MOVL $ARCH_SET_FS, DI
	CALL R14

switched:
	CMPB Shared_Reschedule(BX), $0
	JEQ  chosen
	MOVB $0, Shared_Reschedule(BX)
	MOVQ $const_callerAddress, BX
	JMP  BX

chosen:
	CMPB Shared_Stop(BX), $0
	JEQ  continue
	MOVB $1, Shared_Parked(BX)
	MOVL $SYS_getpid, AX // any harmless call that the filter stops
	SYSCALL
	JMP  again

continue:
	MOVQ  R13, R11
	MOVQ  Registers_IP(R11), AX
	MOVQ  AX, (Shared_CPU+CPU_Jump)(BX)
	PUSHQ Registers_Flags(R11)
	POPFQ
	EACH_GENERAL(LOAD)
	MOVQ  Registers_R11(R11), R11
	JMP   (const_SharedAddress+Shared_CPU+CPU_Jump) // through that address
	END(·switchRoutine, guestSwitch<>)

TEXT guestRealCall<>(SB), NOSPLIT|NOFRAME, $0-0
	SYSCALL
	RET
	END(·realCallRoutine, guestRealCall<>)
