//go:build linux && (amd64 || arm64)

package kernel

import (
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/tracer"
)

// The machine that guests see.
const (
	guestUser               = 1000
	totalMemory, freeMemory = 2 << 30, 1 << 30
)

func defaultLimits() (limits [16]unix.Rlimit) {
	for i := range limits {
		limits[i] = unix.Rlimit{Cur: unix.RLIM_INFINITY, Max: unix.RLIM_INFINITY}
	}
	limits[unix.RLIMIT_STACK].Cur = tracer.StackSize
	limits[unix.RLIMIT_CORE].Cur = 0
	limits[unix.RLIMIT_NOFILE] = unix.Rlimit{Cur: 1024, Max: maxDescriptors}
	return limits
}

// rlimit reads and sets a limit. Only RLIMIT_NOFILE is enforced.
func (t *thread) rlimit(p *process, resource int, set, get uint64) int64 {
	ensure(uint(resource) < uint(len(p.limits)), unix.EINVAL)
	old := p.limits[resource]
	if set != 0 {
		limit := load[unix.Rlimit](t, set)
		ensure(limit.Cur <= limit.Max, unix.EINVAL)
		ensure(limit.Max <= old.Max, unix.EPERM)
		p.limits[resource] = limit
	}
	store(t, get, old)
	return 0
}

func sysGetrlimit(t *thread) int64 { return t.rlimit(t.process, t.arg(0), 0, t.args[1]) }
func sysSetrlimit(t *thread) int64 { return t.rlimit(t.process, t.arg(0), t.args[1], 0) }
func sysPrlimit(t *thread) int64   { return t.rlimit(t.processAt(0), t.arg(1), t.args[2], t.args[3]) }

func sysGetrandom(t *thread) int64 {
	n := min(t.args[1], maxTransfer)
	t.write(t.args[0], t.host.randomBytes(int(n)))
	return int64(n)
}

func sysUname(t *thread) int64 {
	var u unix.Utsname
	copy(u.Sysname[:], "Linux")
	copy(u.Nodename[:64], t.host.config.Name)
	copy(u.Release[:], "6.1.0")
	copy(u.Version[:], "#1")
	copy(u.Machine[:], abi.Native().Uname)
	store(t, t.args[0], u)
	return 0
}

func systemInfo(uptime time.Duration) unix.Sysinfo_t {
	return unix.Sysinfo_t{
		Uptime: int64(uptime / time.Second), Totalram: totalMemory, Freeram: freeMemory, Procs: 1, Unit: 1,
	}
}

func sysSysinfo(t *thread) int64 {
	store(t, t.args[0], systemInfo(t.host.now+uptimeStart))
	return 0
}

func sysPrctl(t *thread) int64 {
	switch t.arg(0) {
	case unix.PR_SET_NAME:
		t.name = [16]byte{}
		copy(t.name[:15], t.readString(t.args[1]))
	case unix.PR_GET_NAME:
		store(t, t.args[1], t.name)
	case unix.PR_SET_PDEATHSIG:
		t.deathSignal = t.siginfo(t.arg(1), 0).Signal
	case unix.PR_GET_PDEATHSIG:
		store(t, t.args[1], t.deathSignal)
	case unix.PR_SET_DUMPABLE:
		ensure(t.args[1] <= 1, unix.EINVAL)
		t.undumpable = t.args[1] == 0
	case unix.PR_GET_DUMPABLE:
		return int64(flagIf(!t.undumpable, 1))
	case unix.PR_SET_NO_NEW_PRIVS, unix.PR_SET_TIMERSLACK, unix.PR_SET_THP_DISABLE:
	default:
		return t.prctlCredentials()
	}
	return 0
}
