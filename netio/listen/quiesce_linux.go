package listen

import (
	"time"

	"golang.org/x/sys/unix"
)

const (
	handshakeWait = 20 * time.Millisecond // for TCP handshakes from a nearby proxy to complete
	backlogWait   = time.Second           // longest wait for the loops to accept their backlog
)

// Quiesce prepares for Close. Closing a listener resets the connections that the kernel has
// established but nobody has accepted, and a proxy does not repeat the requests on them. Quiesce
// therefore ignores further connection attempts, and waits until the backlog is empty. A client
// whose attempt was ignored repeats it after a second, and is then refused.
func (p *Port) Quiesce() {
	const flagsOffset, syn, ack = 13, 0x02, 0x10 // in the TCP header
	dropSYN := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_B | unix.BPF_ABS, K: flagsOffset},
		{Code: unix.BPF_ALU | unix.BPF_AND | unix.BPF_K, K: syn | ack},
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: syn, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: 0},
		{Code: unix.BPF_RET | unix.BPF_K, K: 1<<32 - 1},
	}
	filter := unix.SockFprog{Len: uint16(len(dropSYN)), Filter: &dropSYN[0]}
	var backlogs []unix.PollFd
	p.mu.Lock()
	for _, s := range p.sockets {
		err := unix.SetsockoptSockFprog(s.fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &filter)
		if err != nil {
			p.log.Debug("cannot hold off new connections before closing the port", "error", err)
		}
		backlogs = append(backlogs, unix.PollFd{Fd: int32(s.fd), Events: unix.POLLIN})
	}
	p.mu.Unlock()
	for end := time.Now().Add(backlogWait); len(backlogs) > 0 && time.Now().Before(end); {
		time.Sleep(handshakeWait)
		if waiting, err := unix.Poll(backlogs, 0); waiting == 0 && err == nil {
			return
		}
	}
}
