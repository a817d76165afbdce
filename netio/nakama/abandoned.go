package nakama

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/netio/internal/httpserver"
)

// Nakama's SDKs close a slow request and send it again, and nothing marks the retry. A function
// that has not written stops when its client leaves (budget.Client). One that has written must
// finish, so the player's next identical call gets its result instead of running too.

const (
	// AbandonedBytesMax limits the calls that a node keeps for retries after they have finished.
	AbandonedBytesMax = 16 << 20
	// abandonedTime is how long such a call is kept. It outlasts the pauses between an SDK's
	// retries, but is short, because a later identical call may be a new action.
	abandonedTime = 5 * time.Second
	// abandonedCallBytes is the approximate size of a call without its payloads.
	abandonedCallBytes = 512
)

var errStillRunning = &fault.Error{Code: fault.Aborted, Unknown: true,
	Message: "an identical call of this function is still running: check its effect later"}

// abandoned lists the players' function calls whose clients have gone.
type abandoned struct {
	stripes [64]abandonedStripe
	bytes   atomic.Int64 // the size of the finished calls
}

type abandonedStripe struct {
	mu    sync.Mutex
	calls map[grid.ID][]*functionCall // by player, oldest first
}

func (a *abandoned) stripeOf(player grid.ID) *abandonedStripe {
	return &a.stripes[int(player[0])%len(a.stripes)]
}

// functionCall is a call of a function over HTTP, and the context in which it runs.
type functionCall struct {
	budget.Client
	list    *abandoned
	player  grid.ID // zero for other callers, who cannot be told apart and so share no results
	request *function.Request

	// The player's stripe guards these fields until done is closed.
	done     chan struct{} // made when the call is listed
	finished bool
	result   string
	err      error
}

// run calls serve with a context that stops the function if the client of q leaves. If the player
// has abandoned an identical call that has written, it returns that call's result instead.
func (a *abandoned) run(
	ctx context.Context, q *request, r *function.Request,
	serve func(context.Context) (string, error),
) (result string, err error) {
	c := &functionCall{Context: ctx, list: a, request: r}
	if !q.Caller.Server {
		c.player = q.Caller.User
	}
	for earlier := c.findEarlier(); earlier != nil; earlier = c.findEarlier() {
		select {
		case <-earlier.done:
		case <-ctx.Done():
			return "", errStillRunning
		}
		if earlier.Written() {
			if !httpserver.IsGone(q.w, q.Request) { // otherwise another retry will follow
				earlier.unlist()
			}
			return earlier.result, earlier.err
		}
	}
	stop := httpserver.Watch(q.w, q.Request, c)
	defer stop()
	err = errStillRunning // what a retry gets if serve panics
	defer func() { c.finish(result, err) }()
	return serve(&c.Client)
}

// findEarlier returns the player's oldest abandoned call that is identical to c, or nil.
func (c *functionCall) findEarlier() *functionCall {
	if c.player == (grid.ID{}) {
		return nil
	}
	s := c.list.stripeOf(c.player)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, earlier := range s.calls[c.player] {
		if *earlier.request == *c.request {
			return earlier
		}
	}
	return nil
}

// ClientGone implements httpserver.Watcher.
func (c *functionCall) ClientGone() {
	s := c.list.stripeOf(c.player)
	s.mu.Lock()
	defer s.mu.Unlock()
	if c.finished {
		return
	}
	c.Leave()
	if c.player == (grid.ID{}) {
		return
	}
	if s.calls == nil {
		s.calls = make(map[grid.ID][]*functionCall)
	}
	c.done = make(chan struct{})
	s.calls[c.player] = append(s.calls[c.player], c)
}

// finish passes the result of an abandoned call to the retries that wait, and keeps it for later
// ones.
func (c *functionCall) finish(result string, err error) {
	s := c.list.stripeOf(c.player)
	s.mu.Lock()
	c.finished = true
	listed := c.done != nil
	s.mu.Unlock()
	if !listed {
		return
	}
	c.result = result
	c.err = err
	defer close(c.done)
	size := int64(abandonedCallBytes + len(c.request.Payload) + len(c.request.Query) + len(result))
	release := func() {
		c.unlist()
		c.list.bytes.Add(-size)
	}
	if kept := c.list.bytes.Add(size); kept > AbandonedBytesMax || !c.Written() {
		release()
		return
	}
	time.AfterFunc(abandonedTime, release)
}

// unlist removes c from the abandoned calls, if it is there.
func (c *functionCall) unlist() {
	s := c.list.stripeOf(c.player)
	s.mu.Lock()
	defer s.mu.Unlock()
	left := slices.DeleteFunc(s.calls[c.player], func(x *functionCall) bool { return x == c })
	if len(left) == 0 {
		delete(s.calls, c.player)
	} else {
		s.calls[c.player] = left
	}
}
