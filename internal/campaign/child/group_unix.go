//go:build unix

package child

import (
	"os/exec"
	"syscall"
)

// isolate gives a child its own process group, which the programs that its set-up starts inherit.
func isolate(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

// killGroup ends the process group of a child. A child skips the test's clean-up, which would stop those programs.
func killGroup(pid int) {
	_ = syscall.Kill(-pid, syscall.SIGKILL) // the group is usually empty
}
