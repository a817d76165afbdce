package lobby

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/thronggrid/throng/grid"
)

// entry is what a lobby knows of one match. Times are logical times in µs.
//
//codec:generate append=.append decode=.decode
type entry struct {
	lobby   string `codec:"bytes"`
	id      grid.ID
	size    int `codec:"size"`
	locked  bool
	started bool // the match has reported
	expires int64
	seats   []seat // sorted by user
	node    uint32 `codec:"omitempty"` // its host, or 0 if that is unknown
}

type seat struct {
	user  grid.ID
	until int64 // when the assignment expires, or 0 once the match has confirmed it
}

func (s seat) isPending() bool { return s.until != 0 }

func (e *entry) clone() *entry {
	c := *e
	c.seats = slices.Clone(e.seats)
	return &c
}

func (e *entry) find(user grid.ID) (index int, found bool) {
	return slices.BinarySearchFunc(e.seats, user, func(s seat, user grid.ID) int {
		return bytes.Compare(s.user[:], user[:])
	})
}

func (e *entry) has(user grid.ID) bool {
	_, found := e.find(user)
	return found
}

// seat adds a user's seat, or renews it if it is pending.
func (e *entry) seat(user grid.ID, until int64) {
	i, found := e.find(user)
	if !found {
		e.seats = slices.Insert(e.seats, i, seat{user, until})
	} else if e.seats[i].isPending() {
		e.seats[i].until = until
	}
}

func (e *entry) free() int {
	if e.locked {
		return 0
	}
	return max(0, e.size-len(e.seats))
}

// fits reports whether there are seats for all of the users.
func (e *entry) fits(users []grid.ID) bool {
	needed := 0
	for _, user := range users {
		if !e.has(user) {
			needed++
		}
	}
	return needed <= e.free()
}

// others returns the first seated users who are not among the given ones.
func (e *entry) others(users []grid.ID) (all []grid.ID) {
	for _, s := range e.seats {
		if len(all) < othersMax && !slices.Contains(users, s.user) {
			all = append(all, s.user)
		}
	}
	return all
}

// due returns the time at which the entry or one of its seats expires.
func (e *entry) due() int64 {
	at := e.expires
	for _, s := range e.seats {
		if s.isPending() {
			at = min(at, s.until)
		}
	}
	return at
}

// The keys of the indexes sort in the order of their parts, and end with the match's id.

func prefixOf(lobby string) string {
	return string(binary.AppendUvarint(nil, uint64(len(lobby)))) + lobby
}

func sortable(n int64) string { return string(binary.BigEndian.AppendUint64(nil, uint64(n)^1<<63)) }

func matchKey(lobby string, id grid.ID) string { return prefixOf(lobby) + string(id[:]) }

func (e *entry) key() string { return matchKey(e.lobby, e.id) }

// seatKey keeps a user's seats in a family together, and among them the seats in one lobby.
func (e *entry) seatKey(user grid.ID) string { return seatPrefix(e.lobby, user) + string(e.id[:]) }

func seatPrefix(lobby string, user grid.ID) string {
	family, options := splitKey(lobby)
	return matchKey(family, user) + options + separator
}

func (e *entry) openKey() string {
	return prefixOf(e.lobby) + sortable(int64(e.free())) + string(e.id[:])
}

func (e *entry) dueKey() string { return sortable(e.due()) + e.key() }
