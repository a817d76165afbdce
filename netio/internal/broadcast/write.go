package broadcast

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// An event loop writes a batch in two steps. First it gives each connection a list of the segments
// (one stream's frames each) to receive. Then it writes to a limited number of connections per
// iteration. If a connection is flushed sooner for another reason, that flush also sends its
// segments.

// part tracks one event loop's progress in writing a batch.
type part struct {
	broadcast   *batch
	after       uint64        // batches of command results to handle before writing
	afterPushes uint64        // number of pushes to handle first, as they may change members
	targets     []*conns.Conn // connections to write to
	matchData   int           // frames of matches that have members on this loop
	written     int           // index of the next connection to write to
}

// link is a node in a connection's linked list of segments to write.
type link struct {
	broadcast *batch
	segment   *segment
	next      int32 // 1-based index of the connection's next link, or 0
	taken     int32 // frames of the segment already consumed
}

// assignParts determines the recipients of each new batch. It waits until earlier command results
// are handled, because they may add subscriptions.
func (l *Loop) assignParts() {
	for i := range l.parts {
		p := &l.parts[i]
		if l.released < p.after || l.pushesDone < p.afterPushes {
			return
		}
		if p.broadcast.assigned[l.Number()] {
			continue
		}
		for n := len(p.broadcast.segments) - 1; n >= 0; n-- {
			l.assign(p, &p.broadcast.segments[n])
		}
		p.broadcast.assigned[l.Number()] = true
	}
}

// assign schedules one stream's frames (segment s) for each of the stream's members on this loop.
// It adds s to the front of each member's write list, so callers must assign a batch's segments in
// reverse order. A list can hold segments from several batches, and the next write to the
// connection sends them all.
func (l *Loop) assign(p *part, s *segment) {
	if s.loops&bit(l.Number()) == 0 || len(s.frames) == 0 {
		return
	}
	members := l.rooms.members(l.rooms.find([]byte(s.key)))
	if len(members) > 0 && grid.StreamKind(s.key[0]) == grid.StreamMatch {
		p.matchData += s.count
	}
	for _, row := range members {
		k, _ := l.Row(int(row))
		if k.State != conns.Open {
			continue
		}
		if k.Links == 0 || l.links[k.Links-1].broadcast != p.broadcast {
			p.targets = append(p.targets, k)
		}
		l.link(k, p.broadcast, s)
	}
}

// link prepends a segment to a connection's list of segments to write.
func (l *Loop) link(k *conns.Conn, b *batch, s *segment) {
	at := l.unlinked
	if at == 0 {
		l.links = append(l.links, link{})
		at = int32(len(l.links))
	} else {
		l.unlinked = l.links[at-1].next
	}
	l.links[at-1] = link{broadcast: b, segment: s, next: k.Links}
	k.Links = at
}

// TakePush dequeues the next block of broadcast frames for k, and returns it with the number of
// frames. It implements conns.Handler.
func (l *Loop) TakePush(k *conns.Conn) (frames []byte, count int) {
	at := k.Links
	n := &l.links[at-1]
	key := n.segment.key
	frames, ends := n.broadcast.in(k.Protocol(), n.segment)
	count = n.segment.count
	if !n.segment.chosen.none() {
		var more bool
		listener := l.listenerOf(memberOf(k))
		frames, count, more = n.take(frames, ends, &listener)
		if more {
			return k.HoldEarly(key, frames), count
		}
	}
	k.Links = n.next
	*n = link{next: l.unlinked}
	l.unlinked = at
	return k.HoldEarly(key, frames), count
}

// take returns the segment's next consecutive frames addressed to s, and reports whether more
// follow.
func (n *link) take(
	frames []byte, ends []uint32, s *grid.Listener,
) (taken []byte, count int, more bool) {
	from, to := n.segment.chosen.next(int(n.taken), s)
	if from == to {
		return nil, 0, false
	}
	start := uint32(0)
	if from > 0 {
		start = ends[from-1]
	}
	next, end := n.segment.chosen.next(to, s)
	n.taken = int32(next)
	return frames[start:ends[to-1]], to - from, next < end
}

// writeBroadcasts writes to about writesTurn connections, divided equally among the streams of the
// active batches. Equal shares for the batches would hold up one with many small matches.
func (l *Loop) writeBroadcasts() {
	if len(l.parts) == 0 {
		return
	}
	streams := 0
	for i := range l.parts {
		streams += len(l.parts[i].broadcast.segments)
	}
	for i := 0; i < len(l.parts); {
		p := &l.parts[i]
		turn := max(writesMin, writesTurn*len(p.broadcast.segments)/max(streams, 1))
		if !p.broadcast.assigned[l.Number()] || !l.writePart(p, turn) {
			i++
			continue
		}
		b := p.broadcast
		l.parts = slices.Delete(l.parts, i, i+1)
		b.lane.done(b)
	}
	if len(l.parts) == 0 {
		l.links, l.unlinked = keep(l.links), 0
	}
}

// writePart writes a broadcast to at most n more of this loop's connections. It reports whether all
// of the loop's recipients have now been written to.
func (l *Loop) writePart(p *part, n int) bool {
	for ; p.written < len(p.targets); p.written++ {
		k := p.targets[p.written]
		if k.Links == 0 {
			continue // already flushed
		}
		if n--; n < 0 {
			return false
		}
		k.Blame()
		k.Flush()
	}
	if p.matchData > 0 {
		l.NoteMatchData(p.matchData, time.Since(p.broadcast.began))
	}
	l.missLost(p.broadcast)
	clear(p.targets)
	l.keepTargets(p.targets)
	return true
}

// keepTargets keeps a list of recipients for another broadcast, up to one for each lane.
func (l *Loop) keepTargets(list []*conns.Conn) {
	if len(l.targets) < len(l.fan.lanes) {
		l.targets = append(l.targets, keep(list))
	}
}

// takeTargets returns an empty list of recipients.
func (l *Loop) takeTargets() (list []*conns.Conn) {
	if last := len(l.targets) - 1; last >= 0 {
		list = l.targets[last]
		l.targets = slices.Delete(l.targets, last, last+1)
	}
	return list
}

// missLost notifies the members of each stream for which pushes were dropped from batch b. It runs
// after the rest of b has been written.
func (l *Loop) missLost(b *batch) {
	for i := range b.segments {
		s := &b.segments[i]
		if !s.lost || s.loops&bit(l.Number()) == 0 {
			continue
		}
		for _, row := range l.rooms.members(l.rooms.find([]byte(s.key))) {
			k, _ := l.Row(int(row))
			k.Miss()
		}
	}
	if b.lost {
		l.missing.Start(&l.Loop)
	}
}

// keep truncates a slice for reuse, or frees it if a large broadcast has made it too big.
func keep[T any](list []T) []T {
	if cap(list) > targetsKept {
		return nil
	}
	return list[:0]
}

// missSubscribed notifies a connection that it may have missed pushes, if it has subscriptions.
func missSubscribed(k *conns.Conn) {
	if memberOf(k).first != 0 {
		k.Miss()
	}
}
