//go:build !linux

package listen

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/panjf2000/gnet/v2"
)

// KernelEndsUnread reports whether the kernel ends connections whose clients do not read.
const KernelEndsUnread = false

// acceptor is one goroutine that accepts for all event loops.
type acceptor struct {
	listener net.Listener // also sets each connection's options
	runs     sync.WaitGroup
}

func (p *Port) open(addr string) (net.Addr, error) {
	l, err := p.config.Listen(context.Background(), "tcp", addr)
	if err != nil {
		return nil, err
	}
	p.listener = l
	return l.Addr(), nil
}

// Serve accepts connections in the background and enrolls each in a running engine's least loaded
// event loop.
func (p *Port) Serve(engine *gnet.Client) error {
	p.runs.Go(func() {
		for pause := acceptPauseMin; ; {
			c, err := p.listener.Accept()
			if errors.Is(err, net.ErrClosed) {
				return
			}
			if err == nil {
				pause = acceptPauseMin
				forgetZones(c)
				_, err = engine.Enroll(c)
			}
			if err != nil {
				p.warn(err)
				time.Sleep(pause)
				pause = min(2*pause, acceptPauseMax)
			}
		}
	})
	return nil
}

// Quiesce does nothing on this system, so Close resets the connections that wait to be accepted.
func (p *Port) Quiesce() {}

// Close stops listening and waits for the accepting goroutine.
func (p *Port) Close() {
	p.listener.Close()
	p.runs.Wait()
}

// forgetZones clears the IPv6 zone names, such as "eth0", in c's addresses. Otherwise gnet would
// reuse the memory of those strings as buffers and overwrite it.
func forgetZones(c net.Conn) {
	for _, a := range []net.Addr{c.LocalAddr(), c.RemoteAddr()} {
		if tcp, ok := a.(*net.TCPAddr); ok {
			tcp.Zone = ""
		}
	}
}
