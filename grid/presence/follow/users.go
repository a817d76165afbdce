package follow

import (
	"hash/maphash"

	"github.com/thronggrid/throng/grid"
)

// user is the cached state of a followed user.
type user struct {
	id       grid.ID // zero if the entry is free
	sessions sessions
	version  version
	first    edgeID // head of the list of the user's followers
	next     userID // next entry in the same hash bucket, or in the free list
}

// version orders the cached statuses of a user. It is twice the slot's logical time, plus one if
// the status was fetched rather than pushed. Zero means that the status has not been fetched yet.
type version int64

func changedAt(stamp int64) version { return version(2 * stamp) }
func readAt(stamp int64) version    { return version(2*stamp + 1) }
func (v version) isRead() bool      { return v%2 == 1 }

// userID is the position of an entry in a users table. Zero means none.
type userID uint32

const usersPerPage = 512

// users is a hash table of the followed users. Unlike a Go map, it gives each entry a stable
// four-byte address, and stores the key only once. Free entries are reused.
type users struct {
	pages   []*[usersPerPage]user
	buckets []userID // the length is a power of two
	seed    maphash.Seed
	last    userID // the highest position ever used
	free    userID
	count   int
}

func newUsers() users { return users{buckets: make([]userID, 16), seed: maphash.MakeSeed()} }

func (t *users) at(i userID) *user { return &t.pages[i/usersPerPage][i%usersPerPage] }

func (t *users) bucket(id grid.ID) *userID {
	return &t.buckets[maphash.Comparable(t.seed, id)&uint64(len(t.buckets)-1)]
}

// find returns a user's position, or zero.
func (t *users) find(id grid.ID) userID {
	i := *t.bucket(id)
	for i != 0 && t.at(i).id != id {
		i = t.at(i).next
	}
	return i
}

// add inserts a user that is not in the table.
func (t *users) add(id grid.ID) userID {
	// the table has never been this full, so every entry is in use
	if t.count++; t.count > len(t.buckets) {
		t.buckets = make([]userID, 2*len(t.buckets))
		for i := userID(1); i <= t.last; i++ {
			t.link(i)
		}
	}
	i := t.free
	if i != 0 {
		t.free = t.at(i).next
	} else {
		t.last++
		if i = t.last; int(i/usersPerPage) == len(t.pages) {
			t.pages = append(t.pages, new([usersPerPage]user))
		}
	}
	t.at(i).id = id
	t.link(i)
	return i
}

func (t *users) link(i userID) {
	u := t.at(i)
	head := t.bucket(u.id)
	u.next, *head = *head, i
}

func (t *users) remove(i userID) {
	if t.count--; t.count == 0 {
		*t = newUsers()
		return
	}
	u := t.at(i)
	link := t.bucket(u.id)
	for *link != i {
		link = &t.at(*link).next
	}
	*link = u.next
	*u, t.free = user{next: t.free}, i
}
