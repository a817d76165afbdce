//go:build unix

package conns

import "syscall"

// shutWrite closes the sending side of a socket.
func shutWrite(fd int) error { return syscall.Shutdown(fd, syscall.SHUT_WR) }

// hasInput reports whether the kernel holds unread input for a socket.
func hasInput(fd int) bool {
	n, _, err := syscall.Recvfrom(fd, make([]byte, 1), syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
	return err == nil && n > 0
}
