package wire

import (
	"encoding/binary"
	"fmt"

	"github.com/thronggrid/throng/grid"
)

// Frame size limits in bytes, including the header.
const (
	HeadBytes     = 12       // the header: length, kind, flags and id
	FrameBytesMin = 13       // the header plus an empty msgpack array
	FrameBytesMax = 64 << 10 // default limit of frames from clients
	HelloBytesMax = 4 << 10  // limit before a client is authenticated
	ReplyBytesMax = 16 << 20 // limit of frames from the server
	// MessageBytesMax is the default message size limit for other protocols. It equals Nakama's, so
	// existing games fit.
	MessageBytesMax = 4 << 10
	// ServerFrameBytesMax is the frame size limit for backends, unless the configured limit is
	// higher. It lets a backend write back objects that players saved over HTTP.
	ServerFrameBytesMax = 4 << 20
	lengthBytes         = 4 // the length field, which does not count itself
	levelShift          = 4
	levelMask           = 3 << levelShift
)

// EmptyArray is the empty msgpack array, used as the body of a frame without fields.
const EmptyArray = 0x90

// The session-level frame kinds. Feature packages use kinds from KindFeatures up.
const (
	KindHello    grid.Kind = 0x0001
	KindGoodbye  grid.Kind = 0x0002
	KindPing     grid.Kind = 0x0003
	KindMissed   grid.Kind = 0x0004
	KindToken    grid.Kind = 0x0005
	KindMove     grid.Kind = 0x0006
	KindFeatures grid.Kind = 0x0100
)

// Flags are the bits of a frame's flags field.
type Flags uint16

// The flags of a reply.
const (
	Reply Flags = 1 << 0
	Error Flags = 1 << 1
)

// NoReply asks the server to reply only on error. It applies to relayed data and to writes marked
// grid.Op.Receipt, such as match confirmations.
const NoReply Flags = 1 << 2

// LevelFlags returns the flags that request a read at the given consistency level.
func LevelFlags(l grid.Level) Flags { return Flags(l) << levelShift & levelMask }

// Level returns the requested read level. The value 3 is invalid.
func (f Flags) Level() grid.Level { return grid.Level(f & levelMask >> levelShift) }

// Frame is one complete frame. Body aliases the input buffer.
type Frame struct {
	Kind  grid.Kind
	Flags Flags
	ID    uint32
	Body  []byte
}

// LengthError reports an out-of-range frame length. The rest of the stream cannot be parsed.
type LengthError struct {
	Bytes uint64 // the size declared in the header
	Max   int    // the size limit
}

func (e *LengthError) Error() string {
	return fmt.Sprintf("a frame of %d bytes: it must have %d to %d", e.Bytes, FrameBytesMin, e.Max)
}

// Next parses the frame at the start of b and returns its size. If size exceeds len(b), f is zero
// and the caller must retry with at least size bytes. It returns a *LengthError if the frame is too
// short or larger than bytesMax.
func Next(b []byte, bytesMax int) (f Frame, size int, err error) {
	if len(b) < HeadBytes {
		if len(b) < lengthBytes {
			return Frame{}, HeadBytes, nil
		}
		_, err := frameSize(b, bytesMax)
		return Frame{}, HeadBytes, err
	}
	if size, err = frameSize(b, bytesMax); err != nil {
		return Frame{}, 0, err
	}
	if size > len(b) {
		return Frame{}, size, nil
	}
	return Frame{
		Kind:  grid.Kind(binary.BigEndian.Uint16(b[4:])),
		Flags: Flags(binary.BigEndian.Uint16(b[6:])),
		ID:    binary.BigEndian.Uint32(b[8:]),
		Body:  b[HeadBytes:size:size],
	}, size, nil
}

// frameSize reads and checks the length field.
func frameSize(b []byte, bytesMax int) (int, error) {
	total := uint64(binary.BigEndian.Uint32(b)) + lengthBytes
	if total < FrameBytesMin || total > uint64(bytesMax) {
		return 0, &LengthError{Bytes: total, Max: bytesMax}
	}
	return int(total), nil
}

// Begin appends a frame header. The caller appends the body and then calls End.
func Begin(b []byte, kind grid.Kind, flags Flags, id uint32) []byte {
	b = append(b, 0, 0, 0, 0, byte(kind>>8), byte(kind), byte(flags>>8), byte(flags))
	return binary.BigEndian.AppendUint32(b, id)
}

// End fills in the length field of the frame that begins at b[start].
func End(b []byte, start int) []byte {
	binary.BigEndian.PutUint32(b[start:], uint32(len(b)-start-lengthBytes))
	return b
}
