package golang

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/heroiclabs/nakama-common/api"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Events wait in eventWorkers queues of eventsMax each. A user's events share a queue, so that
// they stay in order.
const eventWorkers, eventsMax = 8, 8192

// eventBytesMax limits the approximate memory of the properties of all waiting events.
const eventBytesMax = 256 << 20

// The names of the functions for events, whose mode is "event".
const customEvent, sessionStart, sessionEnd = "custom", "session_start", "session_end"

func eventKey(name string) nk.Key { return nk.Key{Mode: "event", Name: name} }

type eventFunc = func(Context, Logger, *api.Event)

func (i *initializer) RegisterEvent(fn eventFunc) error { return i.registerEvent(customEvent, fn) }

func (i *initializer) RegisterEventSessionStart(fn eventFunc) error {
	return i.registerEvent(sessionStart, fn)
}

func (i *initializer) RegisterEventSessionEnd(fn eventFunc) error {
	return i.registerEvent(sessionEnd, fn)
}

// registerEvent adds fn to the functions that an event already has.
func (i *initializer) registerEvent(name string, fn eventFunc) error {
	i.mu.RLock()
	earlier := i.registered.functions[eventKey(name)].run
	i.mu.RUnlock()
	return i.register(eventKey(name).Mode, name, fn, func(c *call) (any, error) {
		if earlier != nil {
			_, _ = earlier(c) // it returns nothing
		}
		fn(c.ctx, c.log, c.Args[0].(*api.Event))
		return nil, nil
	})
}

type queuedEvent struct {
	key   nk.Key
	by    *grid.Caller
	event *api.Event
}

func (e queuedEvent) bytes() (n int64) {
	const overhead = 64
	for name, value := range e.event.Properties {
		n += int64(len(name) + len(value) + overhead)
	}
	return n
}

// events holds the events whose functions have not run yet.
type events struct {
	start            sync.Once
	queues           [eventWorkers]chan queuedEvent
	pending, dropped atomic.Int64
	bytes            atomic.Int64
}

func (m *Module) handles(name string) bool {
	return m.loaded.Load() && m.registered.functions[eventKey(name)].run != nil
}

// queueEvent does not block. It drops the event if its queue is full.
func (m *Module) queueEvent(e queuedEvent) {
	q := &m.events
	q.start.Do(func() {
		for i := range q.queues {
			q.queues[i] = make(chan queuedEvent, eventsMax)
			go m.runEvents(q.queues[i])
		}
	})
	n := uint64(q.pending.Add(1))
	if e.by.User != (grid.ID{}) {
		n = uint64(e.by.User[len(e.by.User)-1])
	}
	size := e.bytes()
	if q.bytes.Add(size) <= eventBytesMax {
		select {
		case q.queues[n%eventWorkers] <- e:
			return
		default:
		}
	}
	q.bytes.Add(-size)
	q.pending.Add(-1)
	m.dropEvent(e, errors.New("too many events are waiting"))
}

func (m *Module) dropEvent(e queuedEvent, why error) {
	if n := m.events.dropped.Add(1); n&(n-1) == 0 { // log only the 1st, 2nd, 4th, 8th…
		m.env.Load().Host.Log.Error("an event was not passed to the Go module",
			"event", e.key.Name, "error", why, "times", n)
	}
}

func (m *Module) runEvents(queue <-chan queuedEvent) {
	for {
		select {
		case e := <-queue:
			m.events.bytes.Add(-e.bytes())
			// Invoke has logged the function's own errors, which are Internal.
			err := m.node.Load().Invoke(m.ctx, e.key, e.by, e.event)
			if fault.CodeOf(err) == fault.Unavailable {
				m.dropEvent(e, err)
			}
			m.events.pending.Add(-1)
		case <-m.ctx.Done():
			return
		}
	}
}

// AwaitEvents waits until no event is queued or running, or ctx ends.
func (m *Module) AwaitEvents(ctx context.Context) {
	for m.events.pending.Load() > 0 && clock.Sleep(ctx, clock.Real(), 10*time.Millisecond) == nil {
	}
}

// Published queues a custom event. It implements grid.Services.Published.
func (m *Module) Published(
	ctx context.Context, c *grid.Caller, name string, properties map[string]string, at int64,
) {
	if !m.handles(customEvent) {
		return
	}
	e := &api.Event{Name: name, Properties: properties, External: !c.Server}
	if at != 0 {
		e.Timestamp = timestamppb.New(time.UnixMicro(at))
	}
	if by, is := ctx.Value(callerKey{}).(*grid.Caller); is { // a Go function has sent it
		c = by
	}
	copied := m.newContext(m.ctx, script.Origin{Caller: c})
	m.queueEvent(queuedEvent{eventKey(customEvent), &copied.caller, e})
}

// Sockets returns the function for netio.Options.Sockets, or nil if the module does not need it.
// Call it after the module has loaded.
func (m *Module) Sockets() func(*grid.Caller, bool) {
	if !m.handles(sessionStart) && !m.handles(sessionEnd) {
		return nil
	}
	return func(c *grid.Caller, open bool) {
		now := &timestamppb.Timestamp{Seconds: time.Now().Unix()}
		e := &api.Event{Name: sessionStart, Timestamp: now}
		if !open {
			e.Name, e.Properties = sessionEnd, map[string]string{"reason": ""}
		}
		if m.handles(e.Name) {
			m.queueEvent(queuedEvent{eventKey(e.Name), c, e})
		}
	}
}
