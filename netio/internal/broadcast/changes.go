package broadcast

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
)

// changes batches the joins and leaves of each stream into a single event. Games written for Nakama
// expect one immediate event per change, so small streams with few changes are not batched. It is
// guarded by FanOut.mu.
type changes struct {
	byKey  map[string]*pendingChanges
	unused []*pendingChanges
	bytes  int // upper bound on the size of the pending presence changes
	body   []byte
	timer  *time.Timer
	pushed time.Time // when the pending presence changes were last pushed
}

// pendingChanges holds a stream's joins, leaves and status changes until they are pushed.
type pendingChanges struct {
	presence.Events
	singles int // changes sent unbatched since the last flush
}

func (c *changes) init(f *FanOut) {
	c.byKey = make(map[string]*pendingChanges)
	c.timer = time.AfterFunc(time.Hour, f.pushChanges)
	c.timer.Stop()
}

// change records a join, leave or status change on a stream.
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
	exact := f.needsEveryChange(key)
	single := (exact || grid.StreamKind(key[0]) == grid.StreamStatus) && e.singles < singlesMax
	if exact && (e.Full() || e.Merges(body)) || single && e.Count() <= smallStreamMax {
		f.pushChange(key, e)
	}
	if err := e.Add(body); err != nil {
		f.log.Error("failed to process a presence change", "error", err)
	}
	if exact {
		f.noteSize(f.mu.translated[string(key)], int(e.Count()))
	}
	if single && e.Count() <= smallStreamMax {
		e.singles++
		f.pushChange(key, e)
	}
}

// needsEveryChange reports whether events on a stream must list every join and leave. The caller
// holds mu.
func (f *FanOut) needsEveryChange(key []byte) bool {
	kind := grid.StreamKind(key[0])
	return kind == grid.StreamMatch || kind == grid.StreamParty ||
		f.mu.translated[string(key)] != nil
}

// pushChangesOf flushes a stream's pending presence changes ahead of another push, so that a
// player's join arrives before the player's first message. It does nothing for a room whose members
// all use the binary protocol, because such rooms can be very large. The caller holds mu.
func (f *FanOut) pushChangesOf(key []byte) {
	if e := f.mu.changes.byKey[string(key)]; e != nil && f.needsEveryChange(key) {
		f.pushChange(key, e)
	}
}

// pushChanges flushes the pending presence changes of all streams.
func (f *FanOut) pushChanges() {
	f.mu.Lock()
	c := &f.mu.changes
	for key, e := range c.byKey {
		f.pushChange([]byte(key), e)
		c.putBack(e)
	}
	if len(c.byKey) > segmentsKept {
		c.byKey = make(map[string]*pendingChanges)
	}
	clear(c.byKey)
	c.bytes, c.pushed = 0, time.Now()
	f.mu.Unlock()
	f.Start()
}

// pushChange flushes a stream's pending presence changes, if any. The caller holds mu.
func (f *FanOut) pushChange(key []byte, e *pendingChanges) {
	if e.Empty() {
		return
	}
	c := &f.mu.changes
	c.body = e.Append(c.body[:0], key)
	e.Reset()
	f.push(grid.SlotOf(key), key, nil, presence.KindChanged, c.body)
}

func (c *changes) take() *pendingChanges {
	if n := len(c.unused); n > 0 {
		e := c.unused[n-1]
		c.unused = c.unused[:n-1]
		return e
	}
	return new(pendingChanges)
}

func (c *changes) putBack(e *pendingChanges) {
	e.singles = 0
	if e.Reset(); len(c.unused) < eventsKept {
		c.unused = append(c.unused, e)
	}
}
