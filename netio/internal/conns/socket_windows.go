package conns

import "syscall"

// shutWrite closes the sending side of a socket.
func shutWrite(fd int) error { return syscall.Shutdown(syscall.Handle(fd), syscall.SHUT_WR) }

// hasInput returns false, because on Windows gnet reads each socket on its own goroutine.
func hasInput(int) bool { return false }
