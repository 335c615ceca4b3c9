package quietinit

import (
	"log"
	"syscall"
)

// preventReservation makes Starlark's reservation fail under a limit that it would mostly use up. Under ulimit -v of
// 6 GiB, too little would remain to start a thread.
func preventReservation() (undo func()) {
	const reservation = 4 << 30
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_AS, &limit) != nil || limit.Cur <= reservation || limit.Cur > 4*reservation {
		return func() {}
	}
	setLimit(syscall.Rlimit{Cur: reservation, Max: limit.Max})
	return func() { setLimit(limit) }
}

func setLimit(limit syscall.Rlimit) {
	if err := syscall.Setrlimit(syscall.RLIMIT_AS, &limit); err != nil {
		log.Printf("cannot change the limit of the address space: %v", err)
	}
}
