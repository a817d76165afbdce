package party

import (
	"encoding/binary"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// A party learns that a member's session has ended when the session leaves the party's stream. A
// session that has only asked to join is not on the stream. The party therefore polls that user's
// slot, and Gone is called if the session has ended.

// pollInterval is how often a party checks that the sessions with join requests still exist.
const pollInterval = 3 * time.Second

// dueKey returns the party's key in the schedule for polling join requests (Parties.due). The keys
// sort by time.
func (p *party) dueKey(key []byte) string {
	return string(append(binary.BigEndian.AppendUint64(nil, uint64(p.due)), key...))
}

// Due returns when a party must next check that the sessions with join requests still exist. It
// implements grid.TimedState.
func (s *Parties) Due() int64 {
	first, found := s.due.Min()
	if !found {
		return math.MaxInt64
	}
	return int64(binary.BigEndian.Uint64([]byte(first[:8])))
}

// Tick implements grid.TimedState. It checks that the sessions with join requests still exist, and
// passes over away members. It handles one party, because that can need RequestsMax messages.
func (s *Parties) Tick(t *grid.Turn) {
	first, found := s.due.Min()
	if !found {
		return
	}
	key := []byte(first[8:])
	p, _ := s.byKey.Get(first[8:])
	next := *p
	next.due = t.Stamp + pollInterval.Microseconds()
	next.passOver(t, key)
	s.put(t, key, &next)
	for i := range p.requests {
		sendSeek(t, key, &p.requests[i])
	}
}

func sendSeek(t *grid.Turn, key []byte, m *member) {
	t.Outbox.Send(grid.SlotOf(m.user[:]), session.KindSeek,
		session.LeaveCommand(m.user, m.at.Session, string(key)))
}

// renameRequester updates the username and display name on a pending join request.
func (s *Parties) renameRequester(t *grid.Turn, r session.RequesterRenamed) error {
	p, found := s.byKey.Get(pack.View(r.Key))
	if err := r.Names.Check(); err != nil || !found {
		return err
	}
	if i := find(p.requests, r.Session); i >= 0 && p.requests[i].names != r.Names {
		next := *p
		next.requests = slices.Clone(p.requests)
		next.requests[i].names = r.Names.Clone()
		s.put(t, r.Key, &next)
	}
	return nil
}

// Rewind implements grid.RewoundState.
func (s *Parties) Rewind(t *grid.Turn, _ int64) {
	for _, key := range s.byKey.Keys() {
		p, _ := s.byKey.Get(key)
		next := *p
		next.due, next.away = min(p.due, t.Stamp), slices.Clone(p.away)
		for i, a := range p.away {
			next.away[i].held = min(a.held, t.Stamp)
		}
		s.put(t, []byte(key), &next)
	}
}
