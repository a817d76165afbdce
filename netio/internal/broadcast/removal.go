package broadcast

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// A push for one connection overtakes the frames that wait for a batch. If it removes the session
// from a match or party, the member would miss their last messages, which no history keeps. The
// loop therefore writes those frames to that member first.

// A removal marks the position in a stream at which a member was removed.
type removal struct {
	key     []byte
	batches uint64 // how many batches had started
	waiting int    // how many of the stream's frames were in none of them yet
}

// removalIn returns nil unless a push removes a session from a match or party.
func removalIn(kind grid.Kind, body []byte) *removal {
	key := removedFrom(kind, body)
	if key == "" || key[0] != byte(grid.StreamMatch) && key[0] != byte(grid.StreamParty) {
		return nil
	}
	return &removal{key: []byte(key)}
}

// mark records the present position of a removal's stream. The caller holds mu.
func (ln *lane) mark(r *removal) {
	r.batches = ln.mu.started
	for _, b := range [...]*batch{ln.mu.next, ln.mu.held} {
		if s := b.find(r.key); s != nil {
			r.waiting += s.count
		}
	}
}

// removedFrom returns the key of the stream from which a push removes its session, or "".
func removedFrom(kind grid.Kind, body []byte) string {
	switch kind {
	case session.KindRefused:
		if r, err := session.DecodeRefused(new(pack.NewCursor(body))); err == nil {
			return r.Key
		}
	case session.KindMoved:
		if m, err := session.DecodeMoved(new(pack.NewCursor(body))); err == nil && !m.On {
			return m.Key
		}
	}
	return ""
}

// remove writes the frames that precede a removal, and unsubscribes the member.
func (l *Loop) remove(to grid.Address, r *removal) {
	k := l.Find(to.Conn)
	if k == nil || k.State != conns.Open {
		return
	}
	member := memberOf(k)
	if member.Session != to.Session || !l.IsIn(member, r.key) {
		return
	}
	listener := l.listenerOf(member)
	last := l.framesBefore(r, &listener)
	l.Leave(member, r.key)
	if k.Links != 0 { // these are older
		k.Flush()
	}
	if last.count > 0 && k.State == conns.Open {
		l.link(k, new(batch), last)
		k.Flush()
	}
}

// framesBefore copies a listener's frames that precede a removal, and that this loop has not
// assigned yet. Batches that started later cannot have ended, because they wait for the removal.
func (l *Loop) framesBefore(r *removal, to *grid.Listener) *segment {
	ln := l.fan.laneOfKey(r.key)
	ln.mu.Lock()
	defer ln.mu.Unlock()
	copied := &segment{key: string(r.key)}
	waiting := r.waiting
	for _, b := range slices.Concat(ln.mu.active, []*batch{ln.mu.next, ln.mu.held}) {
		s := b.find(r.key)
		if s == nil || b.assigned[l.Number()] {
			continue
		}
		count := s.count
		startedBefore := b.number != 0 && b.number <= r.batches
		if !startedBefore {
			count = min(count, waiting)
			waiting -= count
		}
		copied.appendFirst(count, s, to)
	}
	return copied
}

// appendFirst appends the first n frames of another segment, if they are addressed to a listener.
func (s *segment) appendFirst(n int, from *segment, to *grid.Listener) {
	frames := from.frames
	for i := range n {
		size, _ := wholeFrames(frames, 0)
		if from.chosen.none() || from.chosen.has(i, to) {
			s.frames = append(s.frames, frames[:size]...)
			s.count++
		}
		frames = frames[size:]
	}
}
