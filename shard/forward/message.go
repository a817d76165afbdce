package forward

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid"
)

// A message is an action byte followed by pushes. Integers are big-endian, and sizes are in bytes:
//
//	kind 2, slot 2, key length 2, body length 4
//	session 8, origin 8, conn 8     the recipient, if the key is empty
//	audience                        a grid.Audience, if the key length's top bit is set
//	key, body
const (
	headBytes    = 10
	addressBytes = 24
	keyBytesMax  = 1 + grid.StreamNameBytesMax
	hasAudience  = 1 << 15 // flag in the key length: an audience follows
)

// The first byte of a message tells the receiving node what to do with the pushes that follow.
const (
	push   byte = 1 // deliver the pushes
	passOn byte = 2 // deliver the pushes and forward them to their streams' other nodes
	toUser byte = 3 // each key is a user id: forward the push to that user's sessions

	// These two are calls with other contents; see moves.go.
	tapStreams byte = 4
	askGateway byte = 5
)

// sizeOf returns the encoded size of a push in bytes.
func sizeOf(p *grid.Push) int {
	n := headBytes + int(p.Stream.To-p.Stream.From) + int(p.Body.To-p.Body.From) +
		int(p.Audience.To-p.Audience.From)
	if p.Stream.To == p.Stream.From {
		n += addressBytes
	}
	return n
}

// appendPush encodes a push. The optional audience limits which stream members receive it.
func appendPush(b []byte, p *grid.Push, to grid.Audience, key, body []byte) []byte {
	b = binary.BigEndian.AppendUint16(b, uint16(p.Kind))
	b = binary.BigEndian.AppendUint16(b, uint16(p.Slot))
	size := uint16(len(key))
	if len(to) > 0 {
		size |= hasAudience
	}
	b = binary.BigEndian.AppendUint16(b, size)
	b = binary.BigEndian.AppendUint32(b, uint32(len(body)))
	if len(key) == 0 {
		b = binary.BigEndian.AppendUint64(b, uint64(p.To.Session))
		b = binary.BigEndian.AppendUint64(b, uint64(p.To.Origin))
		b = binary.BigEndian.AppendUint64(b, p.To.Conn)
	}
	return append(append(append(b, to...), key...), body...)
}

// decode parses a message into e, which must be empty and will reference b. The decoded pushes have
// no destination nodes.
func decode(b []byte, e *grid.Effects) error {
	switch {
	case len(b) > InboundBytesMax:
		return fmt.Errorf("a message of %d bytes: at most %d", len(b), InboundBytesMax)
	case len(b) == 0 || b[0] < push || b[0] > toUser:
		return fmt.Errorf("invalid message type %q",
			b[:min(1, len(b))])
	}
	e.Bytes = b
	for at := 1; at < len(b); {
		size, err := decodePush(b, at, e)
		if err != nil {
			return fmt.Errorf("push %d, at byte %d of %d: %w", len(e.Pushes), at, len(b), err)
		}
		at += size
	}
	return nil
}

// decodePush decodes the push at an offset and returns its size.
func decodePush(b []byte, at int, e *grid.Effects) (int, error) {
	rest := b[at:]
	if len(rest) < headBytes {
		return 0, fmt.Errorf("header has %d bytes, want %d", len(rest), headBytes)
	}
	p := grid.Push{
		Kind: grid.Kind(binary.BigEndian.Uint16(rest)),
		Slot: grid.Slot(binary.BigEndian.Uint16(rest[2:])),
	}
	size := binary.BigEndian.Uint16(rest[4:])
	body := binary.BigEndian.Uint32(rest[6:])
	key := int(size &^ hasAudience)
	head := headBytes
	if size&hasAudience != 0 {
		to, _, err := grid.CutAudience(rest[head:])
		if err != nil {
			return 0, err
		}
		p.Audience = grid.Span{From: uint32(at + head), To: uint32(at + head + len(to))}
		head += len(to)
	}
	if size == 0 {
		head += addressBytes
		if len(rest) < head {
			return 0, fmt.Errorf("header has %d bytes, want %d", len(rest), head)
		}
		p.To = grid.Address{
			Session: grid.SessionID(binary.BigEndian.Uint64(rest[headBytes:])),
			Origin:  grid.Origin(binary.BigEndian.Uint64(rest[headBytes+8:])),
			Conn:    binary.BigEndian.Uint64(rest[headBytes+16:]),
		}
	}
	switch {
	case key == 0 && size != 0:
		return 0, errors.New("an audience without a stream")
	case p.Slot >= grid.Slots:
		return 0, fmt.Errorf("slot %d: there are %d", p.Slot, grid.Slots)
	case key > keyBytesMax:
		return 0, fmt.Errorf("a key of %d bytes: at most %d", key, keyBytesMax)
	case uint64(body) > uint64(len(rest)-head) || key > len(rest)-head-int(body):
		return 0, fmt.Errorf("key of %d bytes and body of %d bytes exceed the remaining %d",
			key, body, len(rest)-head)
	}
	from := uint32(at + head)
	if key > 0 {
		p.Stream = grid.Span{From: from, To: from + uint32(key)}
	}
	p.Body = grid.Span{From: from + uint32(key), To: from + uint32(key) + body}
	e.Pushes = append(e.Pushes, p)
	return head + key + int(body), nil
}
