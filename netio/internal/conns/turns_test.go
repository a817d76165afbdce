package conns

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/netio/internal/conns/connstest"
)

// countedEvents counts the turns that a loop schedules through gnet.
type countedEvents struct {
	connstest.Events
	executed int
}

func (e *countedEvents) Execute(context.Context, gnet.Runnable) error {
	e.executed++
	return nil
}

// postingHandler takes a millisecond per turn. Its next flushes or turns each post another turn.
type postingHandler struct {
	Handler
	loop                  *Loop
	flushPosts, turnPosts int
	turns                 int
}

func (h *postingHandler) Flush() { h.post(&h.flushPosts) }

func (h *postingHandler) Turn(bool) bool {
	h.turns++
	time.Sleep(time.Millisecond)
	h.post(&h.turnPosts)
	return false
}

func (h *postingHandler) post(left *int) {
	if *left > 0 {
		*left--
		h.loop.Post()
	}
}

func TestOnlyQuietLoopRunsItsTurnsDirectly(t *testing.T) {
	for _, c := range []struct {
		name                string
		sockets, turnPosts  int
		direct, throughGnet int
	}{
		{"one input", 1, 0, 1, 0},
		{"one input and its acknowledgement", 1, 1, 2, 0},
		{"endless turns", 1, 100, heldTurnsMax, 1},
		{"many ready sockets", 100, 0, 1, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			l, fake := newFakeLoop(t)
			time.Sleep(time.Second)
			events, h := new(countedEvents), &postingHandler{Handler: fake, loop: l, turnPosts: c.turnPosts}
			l.Inbox.Lock()
			l.events, l.handler, l.Inbox.posted = events, h, false
			l.Inbox.Unlock()
			for range c.sockets {
				h.flushPosts = 1
				connect(l).k.Receive()
				time.Sleep(time.Microsecond) // gnet reads the next socket
			}
			if h.turns != c.direct || events.executed != c.throughGnet {
				t.Errorf("%s: %d turns ran directly, and %d went through gnet", c.name, h.turns, events.executed)
			}
		})
	}
}
