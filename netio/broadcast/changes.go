package broadcast

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
)

// changes batches the joins and leaves of each stream, so that its members get one event
// for many of them. It is under fan.mu.
type changes struct {
	byKey  map[string]*presence.Events
	unused []*presence.Events
	bytes  int // of what was added, at the most
	body   []byte
	timer  *time.Timer
	pushed time.Time // the last events
}

func (c *changes) init(f *FanOut) {
	c.byKey = make(map[string]*presence.Events)
	c.timer = time.AfterFunc(time.Hour, f.pushChanges)
	c.timer.Stop()
}

// change adds one change of a stream's presences.
func (f *FanOut) change(slot grid.Slot, key, body []byte) {
	if f.interest.in(slot) == 0 {
		return
	}
	c := &f.mu.changes
	size := len(body) + changeBytes
	if c.bytes+size > PendingBytesMax {
		f.lost.Add(1)
		f.miss(slot, key)
		return
	}
	c.bytes += size
	e := c.byKey[string(key)]
	if e == nil {
		if len(c.byKey) == 0 {
			c.timer.Reset(max(changesGather, changesPause-time.Since(c.pushed)))
		}
		e = c.take()
		c.byKey[string(key)] = e
	}
	if f.mu.translated[string(key)] != nil && e.Full() {
		f.pushChange(key, e)
		e.Reset()
	}
	if err := e.Add(body); err != nil {
		f.log.Error("take in a change of a stream's presences", "error", err)
	}
}

// pushChangesOf pushes the event of a stream at once, for something else is about to be pushed
// there: games must hear of a player before they hear from him. Rooms with none but our own
// clients, which may be very large, are spared that. Under mu.
func (f *FanOut) pushChangesOf(key []byte) {
	e := f.mu.changes.byKey[string(key)]
	if e == nil || e.Empty() {
		return
	}
	kind := grid.StreamKind(key[0])
	if kind == grid.StreamMatch || kind == grid.StreamParty || f.mu.translated[string(key)] != nil {
		f.pushChange(key, e)
		e.Reset()
	}
}

// pushChanges pushes the events of all streams.
func (f *FanOut) pushChanges() {
	f.mu.Lock()
	c := &f.mu.changes
	for key, e := range c.byKey {
		if !e.Empty() {
			f.pushChange([]byte(key), e)
		}
		c.putBack(e)
	}
	if len(c.byKey) > segmentsKept {
		c.byKey = make(map[string]*presence.Events)
	}
	clear(c.byKey)
	c.bytes, c.pushed = 0, time.Now()
	f.mu.Unlock()
	f.Start()
}

// pushChange pushes the event of a stream. Under mu.
func (f *FanOut) pushChange(key []byte, e *presence.Events) {
	c := &f.mu.changes
	c.body = e.Append(c.body[:0], key)
	f.push(grid.SlotOf(key), key, nil, presence.KindChanged, c.body)
}

func (c *changes) take() *presence.Events {
	if n := len(c.unused); n > 0 {
		e := c.unused[n-1]
		c.unused = c.unused[:n-1]
		return e
	}
	return new(presence.Events)
}

func (c *changes) putBack(e *presence.Events) {
	if e.Reset(); len(c.unused) < eventsKept {
		c.unused = append(c.unused, e)
	}
}
