//go:build linux

#include "go_asm.h"
#include "textflag.h"

// This code never runs in place. The tracer copies it to guests, or searches their files for it. Each Go variable
// describes its routine.

#define SYS_rt_sigreturn 139
#define SYS_getpid 172
#define SYS_gettid 178

#define ROUTINE(variable, code) \
	DATA variable+0(SB)/8, $code(SB); GLOBL variable(SB), NOPTR, $8; TEXT code(SB), NOSPLIT|NOFRAME, $0-0
#define END WORD $const_routineEnd

ROUTINE(·injectRoutine, inject<>)
	SVC
	MOVD R0, R1
	MOVD $SYS_getpid, R8
	SVC
	BRK
	END

// Unwinders recognize a signal frame by exactly these two instructions.
ROUTINE(·restorerRoutine, restorer<>)
	MOVD $SYS_rt_sigreturn, R8
	SVC
	END

// SVC preserves the flags and every register but R0, so the thunk has none to spare, and the stack may be gone. It
// turns the number of the call in R8 into an address at which it can save two. The rotations test that the number is
// below inproc.Calls, 1<<9, without changing the flags.
ROUTINE(·thunkRoutine, thunk<>)
	ROR   $9, R8
	CBNZW R8, rotate55
	ROR   $23, R8
	CBNZW R8, rotate32
	ROR   $32, R8
	ORR   $const_dataAddress, R8
	STP   (R16, R17), const_spillOffset(R8)
	ADR   direct, R16
	MOVD  $const_entryAddress, R17
	JMP   (R17)

rotate55:
	ROR $23, R8

rotate32:
	ROR $32, R8

direct:
	SVC
	END

ROUTINE(·trapRoutine, trap<>)
	UNDEF
	END

ROUTINE(·storeRoutine, store<>)
	MOVB  R0, (R0)
	STPW  (R0, R0), (R0)
	MOVW  ZR, R0
	END

ROUTINE(·gettidRoutine, gettid<>)
	MOVD $SYS_gettid, R8
	SVC
	MOVW R0, 8(RSP)
	RET
	END

ROUTINE(·stackCheckRoutine, stackCheck<>)
	MOVD 16(g), R16
	END
