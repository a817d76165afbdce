package session

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
)

// Sessions is the state of the sessions of all users of one slot.
type Sessions struct {
	rows *btree.BTreeG[entry]
	// waiting sorts the disconnected sessions by the end of their grace period. It is derived from
	// the rows field, so clones omit it and Decode rebuilds it.
	waiting tree[deadline]
	spent   spent
	texts   int // total size of the sessions' stream keys
	// untold holds the connected sessions whose gateways have not acknowledged a rename. Only the
	// user and session id of each element are set.
	untold tree[entry]

	lostSeats links // matches and parties that users may rejoin (see seats.go); session ids are 0
	requests  links // requests to join parties, possibly already answered
}

// entry is one session. Entries sort by user, then id.
type entry struct {
	user grid.ID
	id   grid.SessionID
	*row
}

// row holds a session's data. It is immutable.
type row struct {
	secret  Secret
	prior   *Secret     // previous resume secret, valid until the new one is confirmed; may be nil
	origin  grid.Origin // the session's latest gateway
	conn    uint64      // the connection number on that gateway
	ends    int64       // logical time at which the grace period ends; 0 while attached
	streams streams
	// removals counts how often the session was removed from streams that require permission; see
	// enter.go.
	removals uint32
}

// resumable reports whether the session has a secret with which a client can resume it.
func (r *row) resumable() bool { return r.secret != Secret{} }

// deadline records when a disconnected session's grace period ends.
type deadline struct {
	at   int64
	user grid.ID
	id   grid.SessionID
}

// New returns the state of a slot without sessions.
func New() *Sessions {
	return &Sessions{
		rows:    btree.NewBTreeGOptions(entryLess, btree.Options{NoLocks: true}),
		waiting: tree[deadline]{less: deadlineLess},
		untold:  tree[entry]{less: entryLess},
		spent:   spent{byUser: tree[token]{less: tokenLess}, firsts: tree[first]{less: firstLess}},
	}
}

// Clone returns an immutable copy of the sessions in O(1). The copy can be encoded on any
// goroutine, because the original copies shared data before modifying it. Like Apply, Clone needs
// exclusive access to s.
func (s *Sessions) Clone() *Sessions {
	return &Sessions{rows: s.rows.Copy(), spent: spent{byUser: s.spent.byUser.Copy()},
		untold: s.untold.Copy(), lostSeats: s.lostSeats, requests: s.requests}
}

// Due returns the logical time of the next expiry, or math.MaxInt64 if there is none. Detached
// sessions, used refresh tokens and rights to rejoin a match or party all expire.
func (s *Sessions) Due() int64 {
	due := s.spent.due()
	if len(s.lostSeats) > 0 {
		due = min(due, s.lostSeats[0].until)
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

// IsOpening reports whether one of the user's Nakama sockets is still connecting: it has a session,
// but has not yet joined the user's status stream.
func (s *Sessions) IsOpening(user grid.ID) (opening bool) {
	s.each(&user, 0, func(e entry) bool {
		opening = len(e.streams) == 0 && e.ends == 0 && !e.resumable()
		return !opening
	})
	return opening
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
	return s.rows.Get(entry{user: *user, id: id})
}

// each calls f for a user's sessions in id order, starting at the given id, until f returns false.
// f must not modify s.
func (s *Sessions) each(user *grid.ID, from grid.SessionID, f func(entry) bool) {
	s.rows.Ascend(entry{user: *user, id: from}, func(e entry) bool {
		return e.user == *user && f(e)
	})
}

// ofUser returns a user's sessions in id order.
func (s *Sessions) ofUser(user grid.ID) []entry {
	return slices.Collect(func(yield func(entry) bool) { s.each(&user, 0, yield) })
}

// put adds a session, or replaces the stored data of an existing session.
func (s *Sessions) put(e entry) {
	s.texts += len(e.streams)
	if old, ok := s.rows.Set(e); ok {
		s.texts -= len(old.streams)
		if old.ends != 0 {
			s.waiting.Delete(old.deadline())
		}
		if e.ends != 0 || !e.isOf(old.origin, old.conn) {
			s.untold.Delete(e)
		}
	}
	if e.ends != 0 {
		s.waiting.Set(e.deadline())
	}
}

func (s *Sessions) remove(e entry) {
	if old, ok := s.rows.Delete(e); ok {
		s.texts -= len(old.streams)
	}
	s.untold.Delete(e)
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
	next := *e.row
	next.ends = max(1, t.Stamp)
	next.ends += min(max(0, grace), GraceMax, never-next.ends)
	s.put(entry{e.user, e.id, &next})
}

func (e entry) deadline() deadline { return deadline{e.ends, e.user, e.id} }

// address returns the session's current or last connection.
func (e entry) address() grid.Address {
	return grid.Address{Session: e.id, Origin: e.origin, Conn: e.conn}
}

// isBound reports whether the session is currently attached to the given connection.
func (r *row) isBound(origin grid.Origin, conn uint64) bool {
	return r.ends == 0 && r.isOf(origin, conn)
}

// isOf reports whether the given connection is the session's current or last one.
func (r *row) isOf(origin grid.Origin, conn uint64) bool {
	return r.origin == origin && r.conn == conn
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

// Approximate memory overhead of each session, match or party link, and used refresh token,
// excluding their strings.
const (
	sessionBytes  = 108
	deadlineBytes = 68 // additional bytes while a session is disconnected
	linkBytes     = 64
	spentBytes    = 100
)

// Sizes returns the count and memory use of sessions and used refresh tokens in O(1). It is
// read-only.
func (s *Sessions) Sizes() (sessions, tokens grid.Size) {
	n, waiting, used := int64(s.rows.Len()), int64(s.waiting.Len()), int64(s.spent.byUser.Len())
	extra := int64(s.texts + (len(s.lostSeats)+len(s.requests))*linkBytes)
	return grid.Size{Count: n, Bytes: n*sessionBytes + waiting*deadlineBytes + extra},
		grid.Size{Count: used, Bytes: used * spentBytes}
}
