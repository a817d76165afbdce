package account

import (
	"strings"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// CheckName validates a username. Spaces are allowed, although the error message, which matches
// Nakama's, says otherwise.
func CheckName(name string) error {
	switch {
	case hasControl(name):
		return fault.New(fault.InvalidArgument,
			"Username invalid, no spaces or control characters allowed.")
	case name == "" || len(name) > grid.NameBytesMax:
		return fault.New(fault.InvalidArgument,
			"Username invalid, must be 1-%d bytes.", grid.NameBytesMax)
	}
	return nil
}

// checkStoredName validates the username of an existing account. Unlike CheckName, it limits the
// length in characters, as Nakama's database does.
func checkStoredName(name string) error {
	if len(name) > grid.NameBytesMax && (grid.Names{Username: name}).Check() == nil {
		return nil
	}
	return CheckName(name)
}

// hasControl reports whether text contains ASCII control characters.
func hasControl(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r == 0x7f })
}

const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

// LettersOf derives a ten-letter default username from an id.
func LettersOf(id grid.ID) string {
	name := spell(id)
	return string(name[:])
}

func spell(id grid.ID) (name randomName) {
	for i := range name {
		name[i] = letters[int(id[i])%len(letters)]
	}
	return name
}

// drawn caches unused random usernames by slot. Finding a name that hashes to a particular slot
// takes about grid.Slots tries, so the names that hash to other slots are saved for later logins.
// With two names per slot, such a search is needed five times less often than with one.
//
// A search takes long enough to limit the sign-ups of a node with many cores, so concurrent
// searches use different caches.
type drawn [8]nameCache

type nameCache struct {
	mu    sync.Mutex
	names *[grid.Slots][2]randomName // allocated on first use, since most are never needed
}

// randomName holds ten letters. The zero value marks a free place in the cache.
type randomName [10]byte

// take returns a random username that hashes to the given slot.
func (d *drawn) take(at grid.Slot, random func([]byte)) string {
	c := d.lock(at)
	defer c.mu.Unlock()
	if c.names == nil {
		c.names = new([grid.Slots][2]randomName)
	}
	own := &c.names[at]
	if own[0] == (randomName{}) {
		c.refill(at, random)
	}
	name := own[0]
	*own = [2]randomName{own[1]}
	return string(name[:])
}

// lock locks the first cache that is free. If there is none, it waits for one.
func (d *drawn) lock(at grid.Slot) *nameCache {
	for i := range d {
		if d[i].mu.TryLock() {
			return &d[i]
		}
	}
	c := &d[int(at)%len(d)]
	c.mu.Lock()
	return c
}

// refill draws names until one hashes to the given slot.
func (c *nameCache) refill(at grid.Slot, random func([]byte)) {
	var id grid.ID
	for c.names[at][0] == (randomName{}) {
		random(id[:])
		name := spell(id)
		place := &c.names[grid.SlotOf(name[:])]
		*place = [2]randomName{name, place[0]}
	}
}
