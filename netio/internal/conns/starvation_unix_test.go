//go:build unix

package conns

import (
	"context"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/netio/internal/conns/connstest"
)

// taskQueue is an event loop that only queues its tasks.
type taskQueue struct {
	connstest.Events
	tasks chan gnet.Runnable
}

func (q taskQueue) Execute(_ context.Context, r gnet.Runnable) error {
	q.tasks <- r
	return nil
}

// swampedHandler takes a millisecond per turn, during which more work is always posted.
type swampedHandler struct {
	Handler
	loop *Loop
}

func (h swampedHandler) Turn(bool) bool {
	time.Sleep(time.Millisecond)
	h.loop.Post()
	return false
}

// TestSwampedLoopPolls checks that a loop with endless posted work still pauses regularly, so that gnet can poll the
// sockets, and that it resumes after each pause.
func TestSwampedLoopPolls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, h := newFakeLoop(t)
		q := taskQueue{tasks: make(chan gnet.Runnable, 1)}
		l.Inbox.Lock()
		l.events, l.handler = q, swampedHandler{h, l}
		l.Inbox.Unlock()
		l.Post()
		polls := 0
		for range 200 {
			if (<-q.tasks).Run(t.Context()); len(q.tasks) == 0 {
				polls++
			}
		}
		if polls < 8 || polls > 10 {
			t.Errorf("the sockets were polled %d times in 200 ms, want once in %v", polls, unpolledMax)
		}
	})
}

type kernelSocket struct {
	*fakeClient
	fd int
}

func (s kernelSocket) Fd() int { return s.fd }

// TestUnreadPongCounts checks that a client is not disconnected while its pong waits in the kernel.
func TestUnreadPongCounts(t *testing.T) {
	for _, sent := range []string{"", "pong"} {
		pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer syscall.Close(pair[0])
		defer syscall.Close(pair[1])
		syscall.Write(pair[1], []byte(sent))
		l, _ := newFakeLoop(t)
		c := connect(l)
		c.k.socket = kernelSocket{c, pair[0]}
		for range 5 * lapsPerPing {
			sweepLap(l)
		}
		if open := c.k.State == Open; open != (sent != "") {
			t.Errorf("the client sent %q, and open is %t", sent, open)
		}
	}
}
