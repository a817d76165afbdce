package session

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/packed"
	"github.com/thronggrid/throng/grid/pack"
)

// Sessions is the state of the sessions of all users of one slot.
type Sessions struct {
	rows packed.Table // the format is in entry.go
	// waiting sorts the disconnected sessions by the end of their grace period. It is derived from
	// the rows field, so clones omit it and Decode rebuilds it.
	waiting tree[deadline]
	spent   spent
	// gateways lets the cleanup after a dead node skip this slot. Like waiting, it is derived.
	gateways []gatewayCount
	// untold holds the connected sessions whose gateways have not acknowledged a rename. Only the
	// user and session id of each element are set.
	untold tree[entry]

	lostSeats links // matches and parties that users may rejoin (see seats.go); session ids are 0
	requests  links // requests to join parties, possibly already answered
	endings   links // why sessions were removed from matches and parties; see endings.go
	unfollows unfollows

	movedAt int64 // logical time of MoveStatuses, or 0
}

// deadline records when a disconnected session's grace period ends.
type deadline struct {
	at   int64
	user grid.ID
	id   grid.SessionID
}

// New returns the state of a slot without sessions.
func New() *Sessions {
	return &Sessions{
		waiting: tree[deadline]{less: deadlineLess},
		untold:  tree[entry]{less: entryLess},
		spent:   spent{byUser: tree[token]{less: tokenLess}, firsts: tree[first]{less: firstLess}},
	}
}

// Clone returns an immutable copy of the sessions in O(1). The copy can be encoded on any
// goroutine, because the original copies shared data before modifying it. Like Apply, Clone needs
// exclusive access to s.
func (s *Sessions) Clone() *Sessions {
	return &Sessions{rows: s.rows.Clone(), spent: spent{byUser: s.spent.byUser.Copy()},
		untold: s.untold.Copy(), lostSeats: s.lostSeats, requests: s.requests,
		endings: s.endings, unfollows: slices.Clip(s.unfollows), movedAt: s.movedAt}
}

// Due returns the logical time of the next expiry, or math.MaxInt64 if there is none. Detached
// sessions, used refresh tokens and rights to rejoin a match or party all expire.
func (s *Sessions) Due() int64 {
	due := s.spent.due()
	for _, all := range [...]links{s.lostSeats, s.endings} {
		if len(all) > 0 {
			due = min(due, all[0].until)
		}
	}
	if len(s.unfollows) > 0 {
		due = min(due, s.unfollows[0].until())
	}
	if d, ok := s.waiting.Min(); ok {
		due = min(due, d.at)
	}
	return due
}

// Attached reports whether the user has a connected session. It implements grid.Sessions.
func (s *Sessions) Attached(user grid.ID) (attached bool) {
	s.each(&user, 0, func(e entry) bool {
		attached = e.ends == 0
		return !attached
	})
	return attached
}

// OfSession returns a session's current or last connection. It implements grid.Addresses.
func (s *Sessions) OfSession(user grid.ID, id grid.SessionID) (grid.Address, bool) {
	e, found := s.find(&user, id)
	if !found {
		return grid.Address{}, false
	}
	return e.address(), true
}

func (s *Sessions) find(user *grid.ID, id grid.SessionID) (entry, bool) {
	key := keyOf(user, id)
	if e := entryOf(s.rows.Seek(pack.View(key[:]))); e.id == id && e.user == *user && id != 0 {
		return e, true
	}
	return entry{}, false
}

// ascend calls f for the sessions in order of user and id, starting at the given ones, until f
// returns false. f must not add, change or remove a session.
func (s *Sessions) ascend(user *grid.ID, from grid.SessionID, f func(entry) bool) {
	key := keyOf(user, from)
	s.rows.Ascend(pack.View(key[:]), func(row string) bool { return f(entryOf(row)) })
}

// each is like ascend, but stops after the user's last session.
func (s *Sessions) each(user *grid.ID, from grid.SessionID, f func(entry) bool) {
	s.ascend(user, from, func(e entry) bool { return e.user == *user && f(e) })
}

// ofUser returns a user's sessions in id order.
func (s *Sessions) ofUser(user grid.ID) []entry {
	return slices.Collect(func(yield func(entry) bool) { s.each(&user, 0, yield) })
}

// put adds a session, or replaces the stored data of an existing session.
func (s *Sessions) put(e entry) {
	var room [rowRoom]byte
	key := keyOf(&e.user, e.id)
	s.countAttached(&e, 1)
	if old := entryOf(s.rows.Set(pack.View(key[:]), e.value(room[:0]))); old.id != 0 {
		s.countAttached(&old, -1)
		if old.ends != 0 {
			s.waiting.Delete(old.deadline())
		}
		if e.ends != 0 || !e.isOf(old.origin, old.conn) {
			s.untold.Delete(entry{user: e.user, id: e.id})
		}
	}
	if e.ends != 0 {
		s.waiting.Set(e.deadline())
	}
}

func (s *Sessions) remove(e entry) {
	key := keyOf(&e.user, e.id)
	old := entryOf(s.rows.Delete(pack.View(key[:])))
	s.countAttached(&old, -1)
	s.untold.Delete(entry{user: e.user, id: e.id})
	if e.ends != 0 {
		s.waiting.Delete(e.deadline())
	}
}

// detach marks a session as disconnected and starts its grace period. At feature level 2 and above,
// a session without a resume secret gets no grace period, because it cannot be resumed.
func (s *Sessions) detach(t *grid.Turn, e entry, grace int64) {
	if !e.resumable() && t.FeatureLevel >= 2 {
		grace = 0
	}
	e.ends = max(1, t.Stamp)
	e.ends += min(max(0, grace), GraceMax, never-e.ends)
	s.put(e)
	s.wentAway(t, e)
	seen(t, e.user)
}

func (e entry) deadline() deadline { return deadline{e.ends, e.user, e.id} }

// address returns the session's current or last connection.
func (e entry) address() grid.Address {
	return grid.Address{Session: e.id, Origin: e.origin, Conn: e.conn}
}

// isBound reports whether the session is currently attached to the given connection.
func (e *entry) isBound(origin grid.Origin, conn uint64) bool {
	return e.ends == 0 && e.isOf(origin, conn)
}

// isOf reports whether the given connection is the session's current or last one.
func (e *entry) isOf(origin grid.Origin, conn uint64) bool {
	return e.origin == origin && e.conn == conn
}

func entryLess(a, b entry) bool {
	return cmp.Or(compareIDs(&a.user, &b.user), cmp.Compare(a.id, b.id)) < 0
}

func deadlineLess(a, b deadline) bool {
	return cmp.Or(cmp.Compare(a.at, b.at), compareIDs(&a.user, &b.user),
		cmp.Compare(a.id, b.id)) < 0
}

// compareIDs is equivalent to bytes.Compare, but compares eight bytes at a time.
func compareIDs(a, b *grid.ID) int {
	for i := 0; i < len(a); i += 8 {
		x, y := binary.BigEndian.Uint64(a[i:]), binary.BigEndian.Uint64(b[i:])
		if x != y {
			return cmp.Compare(x, y)
		}
	}
	return 0
}

// never is the due time that means no work is scheduled.
const never = math.MaxInt64

// Approximate memory use of each disconnected session's deadline, match or party link, and used
// refresh token.
const (
	deadlineBytes = 68
	linkBytes     = 80
	spentBytes    = 100
)

// Sizes returns the count and memory use of sessions and used refresh tokens. It is read-only.
func (s *Sessions) Sizes() (sessions, tokens grid.Size) {
	n, waiting, used := int64(s.rows.Len()), int64(s.waiting.Len()), int64(s.spent.byUser.Len())
	extra := int64(len(s.lostSeats)+len(s.requests)+len(s.endings))*linkBytes +
		int64(len(s.unfollows))*linkBytes + int64(s.endings.resultBytes())
	return grid.Size{Count: n, Bytes: s.rows.Memory() + waiting*deadlineBytes + extra},
		grid.Size{Count: used, Bytes: used * spentBytes}
}

// Rewind implements grid.RewoundState. It ends the sessions that were opened in the future, because
// their ids would outrank newer sessions and outlive revocations.
func (s *Sessions) Rewind(t *grid.Turn, by int64) {
	var all []entry
	s.ascend(new(grid.ID), 0, func(e entry) bool {
		all = append(all, entry{user: e.user, id: e.id})
		return true
	})
	for _, k := range all {
		switch e, _ := s.find(&k.user, k.id); {
		case e.id.Opened() > t.Stamp:
			pushEnded(t, e, Detached) // so that the client reconnects
			s.end(t, e, Ended, Expired)
		case e.ends > t.Stamp:
			e.ends = max(e.ends-by, t.Stamp)
			s.put(e)
		}
	}
	s.movedAt, s.lostSeats = min(s.movedAt, t.Stamp), slices.Clone(s.lostSeats)
	s.endings = nil
	s.unfollows = nil
	for i, l := range s.lostSeats {
		s.lostSeats[i].until = min(l.until, t.Stamp+seatLife.Microseconds())
	}
}
