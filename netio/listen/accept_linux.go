package listen

import (
	"cmp"
	"context"
	"net"
	"os"
	"reflect"
	"sync"
	"syscall"
	"time"

	"github.com/panjf2000/gnet/v2"
	"github.com/panjf2000/gnet/v2/pkg/errors"
	"golang.org/x/sys/unix"
)

// KernelEndsUnread reports whether the kernel ends connections whose clients do not read.
const KernelEndsUnread = true

// acceptor holds one listening socket per event loop. The kernel distributes connections among
// them.
type acceptor struct {
	mu      sync.Mutex
	sockets []socket // sockets[0] is opened before the loops start
	pause   time.Duration
	failed  time.Time // time of the last accept failure
	resting bool      // accepting is paused
}

// socket is a listening socket that is not registered with Go's poller.
type socket struct {
	fd   int
	loop gnet.EventLoop // the event loop that accepts on this socket
	poll int            // the loop's epoll file descriptor
}

// open binds addr exclusively, then enables SO_REUSEPORT for the other loops' sockets.
func (p *Port) open(addr string) (net.Addr, error) {
	s, at, err := p.listen(addr, false)
	if err != nil {
		return nil, err
	}
	if err := unix.SetsockoptInt(s.fd, unix.SOL_SOCKET, unix.SO_REUSEPORT, 1); err != nil {
		unix.Close(s.fd)
		return nil, os.NewSyscallError("setsockopt", err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sockets = []socket{s}
	return at, nil
}

// listen creates a listening socket. Accepted connections inherit its options, which saves five
// system calls per connection.
func (p *Port) listen(addr string, shared bool) (s socket, at net.Addr, err error) {
	c := p.config
	c.Control = func(_, _ string, raw syscall.RawConn) (err error) {
		closed := raw.Control(func(fd uintptr) {
			err = setOptions(int(fd), &c.KeepAliveConfig, shared)
		})
		return cmp.Or(err, closed)
	}
	l, err := c.Listen(context.Background(), "tcp", addr)
	if err != nil {
		return s, nil, err
	}
	defer l.Close()
	raw, err := l.(*net.TCPListener).SyscallConn()
	if err != nil {
		return s, nil, err
	}
	closed := raw.Control(func(fd uintptr) {
		s.fd, err = unix.FcntlInt(fd, unix.F_DUPFD_CLOEXEC, 0)
	})
	return s, l.Addr(), os.NewSyscallError("fcntl", cmp.Or(err, closed))
}

// setOptions sets the socket options. TCP_USER_TIMEOUT limits how long sent data may go
// unacknowledged.
func setOptions(fd int, k *net.KeepAliveConfig, shared bool) error {
	end, reuse := k.Idle+time.Duration(k.Count)*k.Interval, 0
	if shared {
		reuse = 1
	}
	for _, o := range []struct{ level, name, value int }{
		{unix.SOL_SOCKET, unix.SO_REUSEPORT, reuse},
		{unix.IPPROTO_TCP, unix.TCP_NODELAY, 1},
		{unix.SOL_SOCKET, unix.SO_KEEPALIVE, 1},
		{unix.IPPROTO_TCP, unix.TCP_KEEPIDLE, int(k.Idle.Seconds())},
		{unix.IPPROTO_TCP, unix.TCP_KEEPINTVL, int(k.Interval.Seconds())},
		{unix.IPPROTO_TCP, unix.TCP_KEEPCNT, k.Count},
		{unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(end.Milliseconds())},
	} {
		if err := unix.SetsockoptInt(fd, o.level, o.name, o.value); err != nil {
			return os.NewSyscallError("setsockopt", err)
		}
	}
	return nil
}

// Serve makes a running engine's event loops accept connections.
func (p *Port) Serve(engine *gnet.Client) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, loop := range eventLoops(engine) {
		if i > 0 {
			s, _, err := p.listen(p.addr.String(), true)
			if err != nil { // without SO_REUSEPORT, all loops share the first socket
				s.fd, err = unix.FcntlInt(uintptr(p.sockets[0].fd), unix.F_DUPFD_CLOEXEC, 0)
			}
			if err != nil {
				return os.NewSyscallError("fcntl", err)
			}
			p.sockets = append(p.sockets, s)
		}
		s := &p.sockets[i]
		s.loop = loop
		known := make(chan struct{})
		err := loop.Execute(context.Background(), gnet.RunnableFunc(func(context.Context) error {
			defer close(known)
			s.poll = announce(loop, s.fd, p.addr)
			return nil
		}))
		if err != nil {
			return err
		}
		<-known
	}
	onFailure.ports.Store(p, true)
	for i := range p.sockets {
		if err := p.sockets[i].control(unix.EPOLL_CTL_ADD, unix.EPOLLIN); err != nil {
			return err
		}
	}
	return nil
}

func (s *socket) control(what int, events uint32) error {
	return os.NewSyscallError("epoll_ctl",
		unix.EpollCtl(s.poll, what, s.fd, &unix.EpollEvent{Fd: int32(s.fd), Events: events}))
}

// Close stops listening.
func (p *Port) Close() {
	onFailure.ports.Delete(p)
	p.mu.Lock()
	all := p.sockets
	p.sockets = nil
	p.mu.Unlock()
	for _, s := range all {
		if s.loop != nil {
			_ = s.control(unix.EPOLL_CTL_DEL, 0)
		}
		_ = unix.Shutdown(s.fd, unix.SHUT_RDWR) // refuse new clients immediately
		end := gnet.RunnableFunc(func(context.Context) error { return unix.Close(s.fd) })
		// Close on the loop's goroutine, so that the loop cannot accept on a reused descriptor.
		if s.loop == nil || s.loop.Execute(context.Background(), end) != nil {
			_ = end(context.Background())
		}
	}
}

// acceptFailed is an error that keeps gnet from stopping an event loop when accept fails.
//
// gnet stops the loop if errors.Is(err, ErrAcceptSocket) is true. This package sets that global
// variable to an acceptFailed, which does not match even itself: the slice field makes the type
// incomparable, and its Is method returns false.
type acceptFailed struct {
	ports *sync.Map // all Ports that are accepting connections
	_     []byte
}

// onFailure replaces gnet's global ErrAcceptSocket at initialisation, before any loop can read it.
var onFailure = replaceError()

func replaceError() acceptFailed {
	e := acceptFailed{ports: new(sync.Map)}
	errors.ErrAcceptSocket = e
	return e
}

func (acceptFailed) Error() string { return "cannot accept a connection" }

// Is runs when gnet inspects an accept error. It pauses accepting on all ports, and returns false
// so that gnet keeps the event loop running.
func (e acceptFailed) Is(error) bool {
	e.ports.Range(func(p, _ any) bool {
		p.(*Port).rest()
		return true
	})
	return false
}

// rest pauses accepting, with exponential backoff on repeated failures.
func (p *Port) rest() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.resting {
		return
	}
	if time.Since(p.failed) < 2*p.pause {
		p.pause = min(2*p.pause, acceptPauseMax)
	} else {
		p.pause = acceptPauseMin
	}
	p.failed, p.resting = time.Now(), true
	p.log.Warn("cannot accept connections (see the previous event loop message); pausing",
		"pause", p.pause)
	p.accept(0)
	time.AfterFunc(p.pause, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.resting = false
		p.accept(unix.EPOLLIN)
	})
}

// accept sets the epoll events for every listening socket. The caller holds mu.
func (p *Port) accept(events uint32) {
	for i := range p.sockets {
		if err := p.sockets[i].control(unix.EPOLL_CTL_MOD, events); err != nil {
			p.warn(err)
		}
	}
}

// announce registers fd as one of gnet's listeners and returns the loop's epoll descriptor. It must
// run on the loop's goroutine.
func announce(loop gnet.EventLoop, fd int, addr net.Addr) (poll int) {
	l := reflect.ValueOf(loop).Elem()
	all := field(l, "listeners") // all loops share this map at first, so it is replaced below
	listener := reflect.New(all.Type().Elem().Elem())
	field(listener.Elem(), "fd").SetInt(int64(fd))
	field(listener.Elem(), "network").SetString("tcp")
	field(listener.Elem(), "addr").Set(reflect.ValueOf(addr))
	// Port.Close closes fd. Keep gnet from closing it again after the number is reused.
	field(listener.Elem(), "closeOnce").Addr().Interface().(*sync.Once).Do(func() {})
	own := reflect.MakeMap(all.Type())
	for other, listener := range all.Seq2() {
		own.SetMapIndex(other, listener)
	}
	own.SetMapIndex(reflect.ValueOf(fd), listener)
	all.Set(own)
	return int(field(field(l, "poller").Elem(), "fd").Int())
}

// eventLoops returns a running engine's event loops.
func eventLoops(engine *gnet.Client) (loops []gnet.EventLoop) {
	balancer := field(field(reflect.ValueOf(engine).Elem(), "eng").Elem(), "eventLoops").Elem()
	all := field(field(balancer.Elem(), "baseLoadBalancer"), "eventLoops")
	for i := range all.Len() {
		loops = append(loops, all.Index(i).Interface().(gnet.EventLoop))
	}
	return loops
}

// field gives access to an unexported field of a gnet struct.
func field(of reflect.Value, name string) reflect.Value {
	f := of.FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}
