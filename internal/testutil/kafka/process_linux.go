package kafka

import "syscall"

// endWithParent also puts the process into a group of its own, so that Ctrl-C reaches only the caller, who cleans up.
func endWithParent() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
}
