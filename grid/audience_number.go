package grid

import "encoding/binary"

// While a session moves to another node, both nodes receive its streams' messages. Each message's
// source then gives it a number, so that the session gets only one of the two copies.
//
// A numbered Audience starts with the tag ofServers, which is otherwise followed by zeros:
//
//	tag 1, form 1, number 8, and for numberedSome the original Audience
const (
	numberedAll  byte = 1
	numberedSome byte = 2
	numberBytes       = 10
)

// Numbered appends an Audience that adds a nonzero message number to one that has none.
func Numbered(b []byte, number uint64, to Audience) []byte {
	form := numberedAll
	if len(to) > 0 {
		form = numberedSome
	}
	b = binary.BigEndian.AppendUint64(append(b, ofServers, form), number)
	return append(b, to...)
}

// Number returns the number of the audience's message, or 0 if it has none.
func (a Audience) Number() uint64 {
	if !isNumbered(a) {
		return 0
	}
	return binary.BigEndian.Uint64(a[2:])
}

func isNumbered(b []byte) bool { return len(b) >= numberBytes && b[0] == ofServers && b[1] != 0 }
