package party

import (
	"slices"
	"unsafe"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/pack"
)

// Parties is the state of all parties of one slot.
type Parties struct {
	byKey   btree.Map[string, *party]
	due     btree.Set[string] // the parties that need a Tick; see dueKey
	members int               // total number of members and join requests
	bytes   int               // total size of members' names and parties' labels
}

var _ grid.Parties = (*Parties)(nil)

// party is the state of one party. It is immutable once stored, so an update replaces it.
type party struct {
	Settings
	leader   grid.SessionID
	members  []member
	requests []member
	due      int64 // when to check on requesters and away members, or 0
	leaving  []leaver
	away     []absence      // oldest first
	lender   grid.SessionID // the away member who leads again on returning, or 0
}

// leaver is a session that has left the party but is still on its stream. If the session rejoins,
// it is added to the stream only after the removal completes. Otherwise the party could not
// distinguish the reply to the removal from the reply to the addition.
type leaver struct {
	session grid.SessionID
	streams int // if the session has rejoined, its maximum number of streams; otherwise 0
}

// leaverIndex returns a session's index in p.leaving, or -1.
func (p *party) leaverIndex(session grid.SessionID) int {
	return slices.IndexFunc(p.leaving, func(l leaver) bool { return l.session == session })
}

// New returns the state of a slot without parties.
func New() *Parties { return &Parties{} }

// Clone returns an immutable copy of the slot's parties.
func (s *Parties) Clone() *Parties { return &Parties{byKey: *s.byKey.Copy()} }

// bytes returns the total size of a party's label and user names.
func (p *party) bytes() int {
	n := len(p.Label)
	for _, all := range [][]member{p.members, p.requests} {
		for i := range all {
			n += len(all[i].names.Username) + len(all[i].names.DisplayName)
		}
	}
	return n
}

// count adds p to the totals reported by Sizes if by is 1, and subtracts p if by is -1.
func (s *Parties) count(p *party, by int) {
	s.members += by * (len(p.members) + len(p.requests))
	s.bytes += by * p.bytes()
}

// put stores a party, or deletes a party that has no members. While a snapshot is loading, t is nil
// and put sends no messages or events.
func (s *Parties) put(t *grid.Turn, key []byte, p *party) {
	old, found := s.byKey.Get(pack.View(key))
	if found {
		s.count(old, -1)
		s.due.Delete(old.dueKey(key))
	}
	if t != nil {
		p.updateDirectory(t, key, old)
		p.addEvents(t.Events(), key, old)
		if found && len(old.members) != len(p.members) && t.Tickets != nil {
			// The members have changed, so cancel the party's matchmaker tickets. Every change of
			// members alters their number, so comparing the numbers is enough.
			t.Tickets.Regrouped(t, grid.ID(key[1:]))
		}
	}
	if len(p.members) == 0 {
		s.byKey.Delete(pack.View(key))
		return
	}
	if p.schedule(); len(p.requests) > 0 || p.due != 0 {
		s.due.Insert(p.dueKey(key))
	}
	s.byKey.Set(string(key), p)
	s.count(p, 1)
}

// updateDirectory adds, changes or removes the party's entry in party listings, as needed. The was
// argument is the party's previous state, or nil for a new party.
func (p *party) updateDirectory(t *grid.Turn, key []byte, was *party) {
	had, has := was != nil && !was.Hidden, len(p.members) > 0 && !p.Hidden
	switch {
	case had && !has:
		directory.Remove(t, key)
	case has && (!had || p.Settings != was.Settings):
		directory.Put(t, key, directory.Entry{Open: p.Open, Size: p.Size, Label: p.Label})
	}
}

// find returns a session's index in a list of members or join requests, or -1.
func find(all []member, session grid.SessionID) int {
	return slices.IndexFunc(all, func(m member) bool { return m.at.Session == session })
}

// with returns a copy of a slice with m appended. It copies because the original may be shared.
func with[T any](all []T, m T) []T { return append(slices.Clip(all), m) }

// without returns a copy of the list with one element removed.
func without[T any](all []T, at int) []T { return slices.Concat(all[:at], all[at+1:]) }

// Sizes returns the count and memory use of parties and of members, including join requests.
func (s *Parties) Sizes() (parties, members grid.Size) {
	n, m := int64(s.byKey.Len()), int64(s.members)
	return grid.Size{Count: n, Bytes: n * partyBytes},
		grid.Size{Count: m, Bytes: m*int64(unsafe.Sizeof(member{})) + int64(s.bytes)}
}

// partyBytes estimates a party's memory use, excluding its members and strings.
const partyBytes = int64(unsafe.Sizeof(party{})) + 48
