package container

import "syscall"

// ownProcessGroup keeps the console's Ctrl-C from the docker command, which carries the rest of the output.
func ownProcessGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
}
