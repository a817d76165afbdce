package serve

import "syscall"

// childAttributes makes a server stop if this process is killed. In its own process group, it does
// not receive Ctrl-C twice, which would skip its clean shutdown.
func childAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGTERM}
}
