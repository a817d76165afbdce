package session

import (
	"encoding/binary"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// entry is a decoded copy of one session. Sessions.put stores a changed one. Its id is 0 if there
// is no session.
//
// In memory, a session is a row of a packed.Table, whose key is the first two fields:
//
//	bytes  16    8   8       8     8     4         1        0, 16 or 32    the rest
//	       user  id  origin  conn  ends  removals  secrets  secret, prior  streams
//
// The low two bits of the secrets field count the secrets that follow it. The next ones hold only,
// and the highest is rejoinsBit.
type entry struct {
	user     grid.ID
	id       grid.SessionID
	secret   Secret
	prior    Secret      // previous resume secret, valid until the new one is confirmed
	origin   grid.Origin // the session's latest gateway
	conn     uint64      // the connection number on that gateway
	ends     int64       // logical time at which the grace period ends; 0 while attached
	streams  streams     // refers to the row, which later writes do not change
	hasPrior bool
	rejoins  bool // see ResumeRequest
	only     Only
	// removals counts how often the session was removed from streams that require permission; see
	// enter.go.
	removals uint32
}

const rejoinsBit = 0x80

// rowRoom is the size of the stack buffers in which rows are built. Longer rows use the heap.
const rowRoom = 320

// resumable reports whether the session has a secret with which a client can resume it.
func (e *entry) resumable() bool { return e.secret != Secret{} }

func keyOf(user *grid.ID, id grid.SessionID) (key [24]byte) {
	binary.BigEndian.PutUint64(key[copy(key[:], user[:]):], uint64(id))
	return key
}

// value builds the part of the session's row that follows the key, in the buffer b.
func (e *entry) value(b []byte) string {
	b = binary.BigEndian.AppendUint64(b, uint64(e.origin))
	b = binary.BigEndian.AppendUint64(b, e.conn)
	b = binary.BigEndian.AppendUint64(b, uint64(e.ends))
	b = binary.BigEndian.AppendUint32(b, e.removals)
	flags := byte(e.only << 2)
	if e.rejoins {
		flags |= rejoinsBit
	}
	switch {
	case e.hasPrior:
		b = append(append(append(b, flags|2), e.secret[:]...), e.prior[:]...)
	case e.resumable():
		b = append(append(b, flags|1), e.secret[:]...)
	default:
		b = append(b, flags)
	}
	return pack.View(append(b, e.streams...))
}

// entryOf decodes a row. It returns the zero entry for "".
func entryOf(row string) (e entry) {
	if row == "" {
		return e
	}
	b := []byte(row[:53]) // the compiler makes no copy
	e.user, e.id = grid.ID(b), grid.SessionID(binary.BigEndian.Uint64(b[16:]))
	e.origin = grid.Origin(binary.BigEndian.Uint64(b[24:]))
	e.conn = binary.BigEndian.Uint64(b[32:])
	e.ends, e.removals = int64(binary.BigEndian.Uint64(b[40:])), binary.BigEndian.Uint32(b[48:])
	secrets, rest := b[52]&3, row[53:]
	e.only = Only(b[52]>>2) & onlyAll
	e.rejoins = b[52]&rejoinsBit != 0
	if secrets > 0 {
		rest = rest[copy(e.secret[:], rest):]
	}
	if e.hasPrior = secrets > 1; e.hasPrior {
		rest = rest[copy(e.prior[:], rest):]
	}
	e.streams = streams(rest)
	return e
}
