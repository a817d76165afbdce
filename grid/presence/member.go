package presence

import (
	"encoding/binary"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// member is a decoded copy of one presence. Its session is 0 if there is no presence.
//
// In memory, a presence is a row of a packed.Table, whose key is the first four fields:
//
//	bytes  n           1  1     8        16    8       the rest  1
//	       stream key  0  part  session  user  origin  text      n
//
// A stream's name has a fixed length or no zero byte, so rows sort by stream key first.
type member struct {
	session grid.SessionID
	user    grid.ID
	origin  grid.Origin
	text    text // refers to the row, which later writes do not change
}

// part separates a stream's visible presences from its hidden ones, such as a user's many
// followers, so that listing does not scan those.
type part byte

const (
	shownPart part = iota
	hiddenPart
)

// The sizes of the stack buffers in which rows are built. Longer values use the heap.
const (
	keyRoom   = len(grid.KeyBuffer{}) + 10
	valueRoom = 256
)

func (m *member) part() part { return hiddenPart - part(m.text.seen()) }

// memberKey builds the key of a presence's row in the empty buffer b.
func memberKey(b, key []byte, in part, session grid.SessionID) string {
	b = append(append(b, key...), 0, byte(in))
	return pack.View(binary.BigEndian.AppendUint64(b, uint64(session)))
}

// value builds the rest of the row of a presence on the given stream, in the empty buffer b.
func (m *member) value(b, key []byte) string {
	b = binary.BigEndian.AppendUint64(append(b, m.user[:]...), uint64(m.origin))
	return pack.View(append(append(b, m.text...), byte(min(len(key), longKey))))
}

// longKey, as the key length in a row's last byte, means that the key ends at the first zero byte.
// Only text names are so long, and they have no control characters.
const longKey = 255

// streamOf returns the stream key in a presence's row.
func streamOf(row string) string {
	if n := row[len(row)-1]; n < longKey {
		return row[:n]
	}
	return row[:strings.IndexByte(row, 0)]
}

// isOn reports whether row, which may be "", is a presence on the stream with the given key.
func isOn(row string, key []byte) bool { return row != "" && streamOf(row) == string(key) }

func memberOf(row string) (m member) {
	row = row[len(streamOf(row))+2 : len(row)-1]
	m.session, m.origin = grid.SessionID(uint64At(row)), grid.Origin(uint64At(row[24:]))
	copy(m.user[:], row[8:])
	m.text = text(row[32:])
	return m
}

func uint64At(s string) uint64 { return binary.BigEndian.Uint64([]byte(s[:8])) }
func uint32At(s string) int    { return int(binary.BigEndian.Uint32([]byte(s[:4]))) }
