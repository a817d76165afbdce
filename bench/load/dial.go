package load

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"iter"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

const dialTimeout = 30 * time.Second

// Dial opens a connection, over TLS unless config is nil, and calls the ready function to set the
// connection up. Connecting and setup are each limited by ctx and a 30-second timeout.
func Dial(
	ctx context.Context, addr string, config *tls.Config, ready func(net.Conn) error,
) (net.Conn, error) {
	return DialWith(ctx, new(net.Dialer), addr, config, ready)
}

// DialWith is like Dial, but connects with d.
func DialWith(
	ctx context.Context, d *net.Dialer, addr string, config *tls.Config, ready func(net.Conn) error,
) (conn net.Conn, err error) {
	dialing, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	if config == nil {
		conn, err = d.DialContext(dialing, "tcp", addr)
	} else {
		conn, err = (&tls.Dialer{NetDialer: d, Config: config}).DialContext(dialing, "tcp", addr)
	}
	switch {
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		return nil, fmt.Errorf("%w: out of local ports; use fewer connections, "+
			"or widen net.ipv4.ip_local_port_range", err)
	case err != nil:
		return nil, err
	}
	if err := Within(ctx, conn, dialTimeout, func() error { return ready(conn) }); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

// Within runs a function with a deadline on conn: I/O fails after d, or when ctx ends. Afterwards,
// Within clears the deadline.
func Within(ctx context.Context, conn net.Conn, d time.Duration, do func() error) error {
	conn.SetDeadline(time.Now().Add(d))
	release := context.AfterFunc(ctx, func() { conn.SetDeadline(time.Unix(1, 0)) })
	err := do()
	if !release() {
		return context.Cause(ctx)
	}
	conn.SetDeadline(time.Time{})
	return err
}

// Each runs the callback for each i from 0 to n-1, with up to atOnce calls in parallel. It stops
// starting calls at the first error or when ctx ends, and returns the cause.
func Each(ctx context.Context, n, atOnce int, do func(i int) error) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var next atomic.Int64
	var wg sync.WaitGroup
	for range min(n, atOnce) {
		wg.Go(func() {
			for i := int(next.Add(1)) - 1; i < n && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				if err := do(i); err != nil {
					stop(err)
				}
			}
		})
	}
	wg.Wait()
	return context.Cause(ctx)
}

// Consume reads from conn into a buffer of the given size, until a read or the callback fails. The
// callback receives the unconsumed bytes and returns how many of them it has consumed.
func Consume(conn net.Conn, size int, parse func(b []byte) (used int, err error)) error {
	for b := make([]byte, 0, size); len(b) < size; {
		n, err := conn.Read(b[len(b):size])
		if err != nil {
			return err
		}
		b = b[:len(b)+n]
		if n, err = parse(b); err != nil {
			return err
		}
		b = b[:copy(b, b[n:])]
	}
	return fmt.Errorf("received a message of more than %d bytes", size)
}

// Schedule yields the times first, first+gap, first+2*gap and so on, waiting for each to arrive,
// until ctx ends. If the consumer is slow, overdue times are yielded at once rather than skipped.
func Schedule(ctx context.Context, first time.Time, gap time.Duration) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		for due := first; ; due = due.Add(gap) {
			if process.Pause(ctx, time.Until(due)); ctx.Err() != nil || !yield(due) {
				return
			}
		}
	}
}
