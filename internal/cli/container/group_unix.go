//go:build unix

package container

import "syscall"

// ownProcessGroup keeps the terminal's Ctrl-C from the docker command, which carries the rest of the output.
func ownProcessGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
