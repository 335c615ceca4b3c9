//go:build linux

#include "go_asm.h"
#include "textflag.h"

#define SYS_read 0
#define SYS_write 1
#define SYS_lseek 8
#define SYS_nanosleep 35
#define SYS_futex 202
#define SYS_clock_gettime 228
#define SYS_epoll_pwait 281
#define FUTEX_WAKE_PRIVATE 129
#define SEEK_CUR 1
#define EAGAIN 11

// guestClock is the vDSO's clock_gettime. The budget makes a loop that only watches the clock stop eventually.
TEXT guestClock<>(SB), NOSPLIT|NOFRAME, $0-0
	MOVQ $const_sharedAddress, R8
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

// guestFastCall is called just before a SYSCALL instruction. It either returns to that instruction, or answers the
// call and returns past it. Like SYSCALL, it overwrites CX and R11. An answered read or write also overwrites SI and
// DI, which its only caller, Syscall6, does not need.
TEXT guestFastCall<>(SB), NOSPLIT|NOFRAME, $0-0
	MOVQ $const_sharedAddress, R11
	DECQ Shared_Budget(R11)
	JMI  slow
	CMPQ AX, $SYS_nanosleep
	JEQ  nanosleep
	CMPQ AX, $SYS_epoll_pwait
	JEQ  epoll
	CMPQ AX, $SYS_futex
	JEQ  futex
	CMPQ DI, $const_FastDescriptors
	JCC  slow
	CMPQ AX, $SYS_lseek
	JEQ  lseek
	CMPQ DX, $0
	JLE  slow
	CMPQ SI, $const_pageSize        // a null buffer must fail with EFAULT
	JCS  slow
	CMPQ AX, $SYS_read
	JEQ  read
	CMPQ AX, $SYS_write
	JEQ  write

slow:
	RET

lseek:
	CMPQ SI, $0
	JNE  slow
	CMPQ DX, $SEEK_CUR
	JNE  slow
	BTQ  DI, Shared_seekable(R11)
	JCC  slow
	MOVQ Shared_positions(R11)(DI*8), AX
	JMP  done

read:
	BTQ  DI, Shared_Drained(R11)
	JCC  input
	MOVQ $-EAGAIN, AX
	JMP  done

input:
	MOVWQZX Shared_inputSizes(R11)(DI*2), CX
	CMPQ    CX, DX
	JHI     slow
	BTRQ    DI, Shared_Readable(R11)
	JCC     slow
	BTSQ    DI, Shared_Drained(R11)
	IMULQ   $const_inputSize, DI
	LEAQ    Shared_inputs(R11)(DI*1), DI
	XCHGQ   SI, DI
	JMP     copy

write:
	BTQ  DI, Shared_Writable(R11)
	JCC  slow
	MOVQ Shared_outputUsed(R11), CX
	LEAQ 4(CX)(DX*1), CX
	CMPQ CX, $const_outputSize
	JHI  slow
	MOVQ CX, Shared_outputUsed(R11)
	SUBQ DX, CX
	LEAQ Shared_output(R11)(CX*1), CX
	MOVW DI, -4(CX)
	MOVW DX, -2(CX)
	MOVQ CX, DI
	MOVQ DX, CX
	MOVQ $0, Shared_Horizon(R11)      // the data must leave before the thread sleeps

copy:
	MOVQ CX, AX
	REP; MOVSB
	JMP  done

futex:
	CMPL SI, $FUTEX_WAKE_PRIVATE
	JNE  slow
	CMPL DX, $1
	JNE  slow
	MOVQ Shared_WakeCount(R11), CX
	CMPQ CX, $const_maxWakes
	JCC  slow
	MOVQ DI, Shared_Wakes(R11)(CX*8)
	INCQ Shared_WakeCount(R11)
	MOVQ $0, Shared_Horizon(R11)     // another thread may now be runnable
	JMP  zero                        // the Go runtime ignores the number of woken threads

epoll:
	CMPL  DI, Shared_IdleEpoll(R11)
	JNE   slow
	TESTL R10, R10                  // the timeout
	JEQ   zero
	RET

nanosleep:
	CMPQ 0(DI), $0
	JNE  slow
	MOVQ 8(DI), CX
	CMPQ CX, $1000000000
	JCC  slow
	ADDQ Shared_Now(R11), CX
	ADDQ $const_TimerSlack, CX
	CMPQ CX, Shared_Horizon(R11)
	JGE  slow
	MOVQ CX, Shared_Now(R11)
	MOVQ $0, Shared_Writable(R11) // the thread is now ahead of the network

zero:
	XORL AX, AX

done:
	ADDQ $const_CallCost, Shared_Now(R11)
	MOVQ SP, CX
	ADDQ $2, (CX)
	RET

TEXT ·guestCode(SB), NOSPLIT, $0-16
	LEAQ guestClock<>(SB), AX
	MOVQ AX, clock+0(FP)
	LEAQ guestFastCall<>(SB), AX
	MOVQ AX, fastCall+8(FP)
	RET

TEXT ·cpuid(SB), NOSPLIT, $0-24
	MOVL leaf+0(FP), AX
	MOVL subleaf+4(FP), CX
	CPUID
	MOVL AX, a+8(FP)
	MOVL BX, b+12(FP)
	MOVL CX, c+16(FP)
	MOVL DX, d+20(FP)
	RET
