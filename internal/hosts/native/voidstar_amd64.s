//go:build linux

#include "go_asm.h"
#include "textflag.h"

// The functions of voidstar.go's library. They follow the C calling convention, with its red zone below the stack.

#define SYS_open 2
#define SYS_close 3
#define SYS_writev 20
#define SYS_getrandom 318
#define APPEND_FLAGS 0x80441 // O_WRONLY|O_CREAT|O_APPEND|O_CLOEXEC

#define ROUTINE(variable, code) \
	DATA variable+0(SB)/8, $code(SB); GLOBL variable(SB), NOPTR, $8; TEXT code(SB), NOSPLIT|NOFRAME, $0-0
#define END LONG $const_routineEnd

// The operand of the first instruction refers to the routine itself. It is relative, so it also does in a copy.
ROUTINE(·appendLineRoutine, appendLine<>)
	LEAQ  appendLine<>+const_pathOffset(SB), CX
	MOVQ  DI, -40(SP) // two iovecs, and a newline
	MOVQ  SI, -32(SP)
	LEAQ  -8(SP), AX
	MOVQ  AX, -24(SP)
	MOVQ  $1, -16(SP)
	MOVQ  $'\n', -8(SP)
	MOVQ  CX, DI
	MOVL  $APPEND_FLAGS, SI
	MOVL  $0666, DX
	MOVL  $SYS_open, AX
	SYSCALL
	TESTL AX, AX
	JMI   fail
	MOVL  AX, DI
	LEAQ  -40(SP), SI
	MOVL  $2, DX
	MOVL  $SYS_writev, AX
	SYSCALL
	TESTL AX, AX
	JMI   fail
	MOVL  $SYS_close, AX
	SYSCALL
	RET

fail:
	UNDEF
	END

ROUTINE(·randomRoutine, random<>)
	LEAQ -8(SP), DI
	MOVL $8, SI
	XORL DX, DX
	MOVL $SYS_getrandom, AX
	SYSCALL
	MOVQ -8(SP), AX
	RET
	END

ROUTINE(·returnZeroRoutine, returnZero<>)
	XORL AX, AX
	RET
	END
