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
	due     btree.Set[string] // of parties that somebody asks to join: the time, and the key
	members int               // in all parties, with those who ask to be
	bytes   int               // of their names, and of labels
}

var _ grid.Parties = (*Parties)(nil)

// party is one of them. It is never changed, but replaced by another.
type party struct {
	Settings
	leader   grid.SessionID
	members  []member
	requests []member
	due      int64 // when it is seen next whether these are there yet; 0: there are none
	leaving  []leaver
}

// leaver is a session that is no member, or was none for a moment, and that its user's slot has yet
// to take off the stream. It is put there again only after that: or it could not be told which of
// the two an answer is to.
type leaver struct {
	session grid.SessionID
	streams int // on how many streams it may be, if it is a member again; else 0
}

// leaves returns where a session is among those that are leaving; -1: nowhere.
func (p *party) leaves(session grid.SessionID) int {
	return slices.IndexFunc(p.leaving, func(l leaver) bool { return l.session == session })
}

// New returns the state of a slot without parties.
func New() *Parties { return &Parties{} }

// Clone returns the state as it is now, frozen.
func (s *Parties) Clone() *Parties { return &Parties{byKey: *s.byKey.Copy()} }

// bytes returns the size of the texts of a party.
func (p *party) bytes() int {
	n := len(p.Label)
	for _, all := range [][]member{p.members, p.requests} {
		for i := range all {
			n += len(all[i].names.Username) + len(all[i].names.DisplayName)
		}
	}
	return n
}

// count adds a party to what there is, or takes it away.
func (s *Parties) count(p *party, by int) {
	s.members += by * (len(p.members) + len(p.requests))
	s.bytes += by * p.bytes()
}

// put puts a party in the place of the one that there was; without members it ends. Without a turn
// it is one of a snapshot, which nobody need hear of.
func (s *Parties) put(t *grid.Turn, key []byte, p *party) {
	old, found := s.byKey.Get(pack.View(key))
	if found {
		s.count(old, -1)
		s.due.Delete(old.dueAt(key))
	}
	if t != nil {
		p.tell(t, key, old)
		p.addEvents(t.Events(), key, old)
		if found && len(old.members) != len(p.members) && t.Tickets != nil {
			t.Tickets.Regrouped(t, grid.ID(key[1:])) // they come and go one by one
		}
	}
	if len(p.members) == 0 {
		s.byKey.Delete(pack.View(key))
		return
	}
	if len(p.requests) > 0 {
		s.due.Insert(p.dueAt(key))
	} else {
		p.due = 0
	}
	s.byKey.Set(string(key), p)
	s.count(p, 1)
}

// tell tells the directory what lists shall have of a party, if that was otherwise. nil: there was
// none.
func (p *party) tell(t *grid.Turn, key []byte, was *party) {
	had, has := was != nil && !was.Hidden, len(p.members) > 0 && !p.Hidden
	switch {
	case had && !has:
		directory.Remove(t, key)
	case has && (!had || p.Settings != was.Settings):
		directory.Put(t, key, directory.Entry{Open: p.Open, Size: p.Size, Label: p.Label})
	}
}

// find returns where a session is in a list; -1: nowhere.
func find(all []member, session grid.SessionID) int {
	return slices.IndexFunc(all, func(m member) bool { return m.at.Session == session })
}

// with returns a list and one more. It copies: others may have the list.
func with[T any](all []T, m T) []T { return append(slices.Clip(all), m) }

// without returns a list without one, which it copies, too.
func without[T any](all []T, at int) []T { return slices.Concat(all[:at], all[at+1:]) }

// Sizes returns how many parties there are, and how many members they have, with those who ask to
// be.
func (s *Parties) Sizes() (parties, members grid.Size) {
	n, m := int64(s.byKey.Len()), int64(s.members)
	return grid.Size{Count: n, Bytes: n * partyBytes},
		grid.Size{Count: m, Bytes: m*int64(unsafe.Sizeof(member{})) + int64(s.bytes)}
}

// partyBytes is about what a party costs beside its members and texts.
const partyBytes = int64(unsafe.Sizeof(party{})) + 48
