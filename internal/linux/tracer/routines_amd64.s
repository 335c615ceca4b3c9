//go:build linux

#include "go_asm.h"
#include "textflag.h"

TEXT ·cpuid(SB), NOSPLIT, $0-24
	MOVL leaf+0(FP), AX
	MOVL subleaf+4(FP), CX
	CPUID
	MOVL AX, a+8(FP)
	MOVL BX, b+12(FP)
	MOVL CX, c+16(FP)
	MOVL DX, d+20(FP)
	RET

// The remaining code never runs in place. The tracer copies it to guests, or searches their files for it. Each Go
// variable describes its routine.

#define SYS_getpid 39

#define ROUTINE(variable, code) \
	DATA variable+0(SB)/8, $code(SB); GLOBL variable(SB), NOPTR, $8; TEXT code(SB), NOSPLIT|NOFRAME, $0-0
#define END LONG $const_routineEnd

ROUTINE(·injectRoutine, inject<>)
	SYSCALL
	MOVQ AX, SI
	MOVL $SYS_getpid, AX
	SYSCALL
	INT  $3
	END

ROUTINE(·callRoutine, call<>)
	SYSCALL
	END

ROUTINE(·numberRoutine, number<>)
	MOVL $SYS_getpid, AX
	END

ROUTINE(·thunkTailRoutine, thunkTail<>)
	MOVQ $const_placeholder, CX
	MOVL $const_entryAddress, R11
	JMP  R11
	END

ROUTINE(·rdtscRoutine, rdtsc<>)
	RDTSC
	END

ROUTINE(·rdtscpRoutine, rdtscp<>)
	RDTSCP
	END

ROUTINE(·cpuidRoutine, identify<>)
	CPUID
	END

ROUTINE(·trapRoutine, trap<>)
	CLI
	END

ROUTINE(·beforeSyscall6Routine, beforeSyscall6<>)
	MOVQ SI, R10
	MOVQ DI, DX
	END

ROUTINE(·leadOfSyscall6Routine, leadOfSyscall6<>)
	MOVQ CX, SI
	MOVQ BX, DI
	END

ROUTINE(·cputicksRoutine, cputicks<>)
	RDTSCP
	SHLQ $32, DX
	ADDQ DX, AX
	MOVQ AX, 8(SP)
	RET
	MFENCE // the entry point for CPUs without RDTSCP, at offset 16
	LFENCE
	RDTSC
	END

ROUTINE(·virtualTicksRoutine, virtualTicks<>)
start:
	MOVQ const_sharedAddress, AX // Shared.Now
	MOVQ AX, 8(SP)
	RET
	PCALIGN $16
	JMP start
	END
