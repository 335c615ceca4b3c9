//go:build linux

#include "go_asm.h"
#include "textflag.h"

// The functions of voidstar.go's library. They follow the C calling convention.

#define SYS_openat 56
#define SYS_close 57
#define SYS_writev 66
#define SYS_getrandom 278
#define APPEND_FLAGS 0x80441 // O_WRONLY|O_CREAT|O_APPEND|O_CLOEXEC

#define ROUTINE(variable, code) \
	DATA variable+0(SB)/8, $code(SB); GLOBL variable(SB), NOPTR, $8; TEXT code(SB), NOSPLIT|NOFRAME, $0-0
#define END WORD $const_routineEnd

ROUTINE(·appendLineRoutine, appendLine<>)
start:
	SUB  $48, RSP // two iovecs, and a newline
	STP  (R0, R1), 0(RSP)
	ADD  $32, RSP, R0
	MOVD $1, R1
	STP  (R0, R1), 16(RSP)
	MOVD $'\n', R1
	MOVD R1, (R0)
	ADR  start, R1
	ADD  $const_pathOffset, R1
	MOVD $APPEND_FLAGS, R2
	MOVD $0666, R3
	MOVD $SYS_openat, R8 // the path is absolute, so R0 does not matter
	SVC
	TBNZ $63, R0, fail
	MOVD R0, R9
	MOVD RSP, R1
	MOVD $2, R2
	MOVD $SYS_writev, R8
	SVC
	TBNZ $63, R0, fail
	MOVD R9, R0
	MOVD $SYS_close, R8
	SVC
	ADD  $48, RSP
	RET

fail:
	UNDEF
	END

ROUTINE(·randomRoutine, random<>)
	SUB  $16, RSP
	MOVD RSP, R0
	MOVD $8, R1
	MOVD ZR, R2
	MOVD $SYS_getrandom, R8
	SVC
	MOVD (RSP), R0
	ADD  $16, RSP
	RET
	END

ROUTINE(·returnZeroRoutine, returnZero<>)
	MOVD ZR, R0
	RET
	END
