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
	var name [10]byte
	for i := range name {
		name[i] = letters[int(id[i])%len(letters)]
	}
	return string(name[:])
}

// drawn caches one unused random username per slot. Finding a name that hashes to a particular slot
// takes about grid.Slots tries, so the names that hash to other slots are saved for later logins.
type drawn struct {
	mu    sync.Mutex
	names [grid.Slots]string
}

// take returns a random username that hashes to the given slot.
func (d *drawn) take(at grid.Slot, random func([]byte)) (name string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	var id grid.ID
	for d.names[at] == "" {
		random(id[:])
		name = LettersOf(id)
		d.names[grid.SlotOf(name)] = name
	}
	name, d.names[at] = d.names[at], ""
	return name
}
