//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"strings"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
)

// residentSize is the memory use that every process reports. The real figure differs between runs.
const residentSize = 32 << 20

func (h *Host) mountStatus() {
	h.attachTagged("/proc/self/status", vfs.TypeRegular|0o444, generator(processStatus))
}

// processStatus returns the text of /proc/self/status.
func processStatus(t *thread) string {
	var text strings.Builder
	line := func(name, format string, args ...any) {
		text.WriteString(name + ":\t" + fmt.Sprintf(format, args...) + "\n")
	}
	first := t.threads[0]
	line("Name", "%s", unix.ByteSliceToString(first.name[:]))
	line("Umask", "%04o", t.umask)
	line("State", "R (running)")
	line("Tgid", "%d", t.pid)
	line("Pid", "%d", t.pid)
	line("PPid", "%d", sysGetppid(t))
	line("TracerPid", "0")
	line("Uid", "%d\t%d\t%d\t%[2]d", t.uid.real, t.uid.effective, t.uid.saved)
	line("Gid", "%d\t%d\t%d\t%[2]d", t.gid.real, t.gid.effective, t.gid.saved)
	line("FDSize", "%d", (len(t.fds)+63)&^63)
	line("Groups", "%s", strings.Trim(fmt.Sprint(t.groups), "[]"))
	for _, name := range []string{"VmPeak", "VmSize", "VmHWM", "VmRSS", "RssAnon", "VmData"} {
		line(name, "%8d kB", residentSize>>10)
	}
	for _, name := range []string{"VmLck", "RssFile", "RssShmem", "VmSwap"} {
		line(name, "%8d kB", 0)
	}
	line("Threads", "%d", len(t.threads))
	var ignored, caught sigset
	for s := int32(1); s <= maxSignal; s++ {
		if handler := t.actions[s].Handler; handler == handlerIgnore {
			ignored |= only(s)
		} else if handler != handlerDefault {
			caught |= only(s)
		}
	}
	line("SigPnd", "%016x", first.directed.set())
	line("ShdPnd", "%016x", t.undirected.set())
	line("SigBlk", "%016x", first.mask)
	line("SigIgn", "%016x", ignored)
	line("SigCgt", "%016x", caught)
	line("CapInh", "%016x", 0)
	for _, name := range []string{"CapPrm", "CapEff"} {
		line(name, "%016x", t.capabilities())
	}
	line("Cpus_allowed", "1")
	line("Cpus_allowed_list", "0")
	line("Mems_allowed", "1")
	line("Mems_allowed_list", "0")
	return text.String()
}
