package broadcast

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
)

// changes batches the joins and leaves of each stream into a single event. Games written for Nakama
// expect one immediate event per change, so small streams with few changes are not batched. It is
// guarded by lane.mu.
type changes struct {
	byKey  map[string]*pendingChanges
	unused []*pendingChanges
	bytes  int // upper bound on the size of the pending presence changes
	body   []byte
	// audience is the buffer of lane.broadcastAudience.
	audience []byte
	timer    *time.Timer
	pushed   time.Time // when the pending presence changes were last pushed
}

// pendingChanges holds a stream's joins, leaves and status changes until they are pushed.
type pendingChanges struct {
	presence.Events
	singles int // changes sent unbatched since the last flush
}

func (c *changes) init(ln *lane) {
	c.byKey = make(map[string]*pendingChanges)
	c.timer = time.AfterFunc(time.Hour, ln.pushChanges)
	c.timer.Stop()
}

// change records a join, leave or status change on a stream.
func (ln *lane) change(slot grid.Slot, key []byte, to grid.Audience, body []byte) {
	numbered := to.Number() != 0
	if ln.fan.interest.in(slot) == 0 && !numbered {
		return
	}
	c := &ln.mu.changes
	size := len(body) + changeBytes
	if c.bytes+size > PendingBytesMax {
		ln.fan.lost.Add(1)
		ln.miss(slot, key)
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
	exact := ln.needsEveryChange(key)
	single := (exact || grid.StreamKind(key[0]) == grid.StreamStatus) && e.singles < singlesMax
	// A numbered change needs an event of its own, because nodes would merge it differently. Only
	// the summaries of large rooms go without.
	keepsNumber := func() bool {
		return numbered && (hasSeats(key) || e.Count() <= smallStreamMax)
	}
	mustNotMerge := exact && (e.Full() || e.Merges(body))
	if mustNotMerge || single && e.Count() <= smallStreamMax || keepsNumber() {
		ln.pushChange(key, e)
	}
	if err := e.Add(body); err != nil {
		ln.fan.log.Error("failed to process a presence change", "error", err)
	}
	if x := ln.mu.translated[string(key)]; x != nil {
		ln.noteSize(x, int(e.Count()))
	}
	if keepsNumber() {
		ln.pushChangeTo(key, e, to)
	} else if single && e.Count() <= smallStreamMax {
		e.singles++
		ln.pushChange(key, e)
	}
}

// needsEveryChange reports whether events on a stream must list every join and leave. The caller
// holds mu.
func (ln *lane) needsEveryChange(key []byte) bool {
	if hasSeats(key) {
		return true
	}
	x := ln.mu.translated[string(key)]
	return x != nil && !ln.fan.summarises(x)
}

// hasSeats reports whether a stream is a match or a party.
func hasSeats(key []byte) bool {
	kind := grid.StreamKind(key[0])
	return kind == grid.StreamMatch || kind == grid.StreamParty
}

// pushChangesOf flushes a stream's pending presence changes ahead of another push, so that a
// player's join arrives before the player's first message. It does nothing for a room whose events
// are summarised, because such rooms can be very large. The caller holds mu.
func (ln *lane) pushChangesOf(key []byte) {
	if e := ln.mu.changes.byKey[string(key)]; e != nil && ln.needsEveryChange(key) {
		ln.pushChange(key, e)
	}
}

// pushChanges flushes the pending presence changes of all streams.
func (ln *lane) pushChanges() {
	ln.mu.Lock()
	c := &ln.mu.changes
	for key, e := range c.byKey {
		ln.pushChange([]byte(key), e)
		c.putBack(e)
	}
	if len(c.byKey) > segmentsKept {
		c.byKey = make(map[string]*pendingChanges)
	}
	clear(c.byKey)
	c.bytes, c.pushed = 0, time.Now()
	ln.mu.Unlock()
	ln.start()
}

// pushChange flushes a stream's pending presence changes, if any. The caller holds mu.
func (ln *lane) pushChange(key []byte, e *pendingChanges) { ln.pushChangeTo(key, e, nil) }

func (ln *lane) pushChangeTo(key []byte, e *pendingChanges, to grid.Audience) {
	if e.Empty() {
		return
	}
	c := &ln.mu.changes
	c.body = e.Append(c.body[:0], key)
	e.Reset()
	ln.push(grid.SlotOf(key), key, to, presence.KindChanged, c.body)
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
