// Package alias translates between the grid's identifiers and Nakama's for sessions, streams,
// channels, messages and cursors. The translations are stateless and reversible, so all nodes
// produce the same identifiers.
package alias

import (
	"cmp"
	"encoding/binary"
	"math"
	"strconv"

	"github.com/thronggrid/throng/grid"
)

// OfSession returns the UUID of a session.
func OfSession(s grid.SessionID) (id grid.ID) {
	binary.BigEndian.PutUint64(id[8:], uint64(s))
	return id
}

// Session converts a session's UUID to a grid.SessionID. It returns 0 if id is not a session's
// UUID.
func Session(id grid.ID) grid.SessionID {
	if binary.BigEndian.Uint64(id[:]) != 0 {
		return 0
	}
	return grid.SessionID(binary.BigEndian.Uint64(id[8:]))
}

// AnySession is like Session, but never returns 0. Modules make up presences for their bots, whose
// UUIDs then stay distinct and belong to no real session.
func AnySession(id grid.ID) grid.SessionID {
	return grid.SessionID(cmp.Or(binary.BigEndian.Uint64(id[8:]), math.MaxUint64))
}

// SessionText converts a session id from the TypeScript SDK (16 hexadecimal digits), or from C#, Go
// or the admin API (a longer decimal number), to a UUID. It returns any other text unchanged.
func SessionText(text string) string {
	base := 10
	if len(text) < 16 || len(text) > 20 {
		return text
	} else if len(text) == 16 {
		base = 16
	}
	if n, err := strconv.ParseUint(text, base, 64); err == nil {
		return OfSession(grid.SessionID(n)).String()
	}
	return text
}
