package account

import (
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// handle is a unique lookup key for an account: a username, or the user id derived from an
// identity.
type handle string

// The first byte of a handle shows whether it holds a username or a login identity.
const (
	aName = 'n'
	anID  = 'i'
)

func nameHandle(name string) handle { return handle(string(aName) + name) }

func idHandle(user grid.ID) handle { return handle(string(anID) + string(user[:])) }

// slot returns the slot that records who owns this username or identity. An identity uses the same
// slot as the user id derived from it.
func (h handle) slot() grid.Slot { return grid.SlotOf(string(h[1:])) }

// key returns the table key for this username or identity. A table requires that no key is a prefix
// of another, so usernames are terminated by a zero byte.
func (h handle) key() string {
	if h[0] == aName {
		return string(h) + "\x00"
	}
	return string(h)
}

// user returns the user id that is derived from a login identity. If h holds a username instead,
// the second result is false.
func (h handle) user() (id grid.ID, is bool) {
	if h[0] != anID {
		return id, false
	}
	copy(id[:], h[1:])
	return id, true
}

// cutHandle splits a table row into its key (a username or identity) and its value. Both results
// are empty if the row is invalid.
func cutHandle(row string) (h handle, value string) {
	switch {
	case strings.HasPrefix(row, string(anID)) && len(row) >= 1+len(grid.ID{}):
		return handle(row[:1+len(grid.ID{})]), row[1+len(grid.ID{}):]
	case strings.HasPrefix(row, string(aName)):
		name, value, found := strings.Cut(row, "\x00")
		if found && checkStoredName(name[1:]) == nil {
			return handle(name), value
		}
	}
	return "", ""
}

// readHandle reads and validates a username or identity handle. It returns "" for an empty field.
func readHandle(in *pack.Cursor) (h handle, err error) {
	b := in.Bytes()
	if err := in.Err(); err != nil || len(b) == 0 {
		return "", err
	}
	h = handle(b)
	if got, rest := cutHandle(h.key()); got != h || rest != "" {
		return "", fault.New(fault.InvalidArgument, "%.200q is no handle of an account", h)
	}
	return h, nil
}
