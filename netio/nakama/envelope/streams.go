package envelope

import (
	"encoding/binary"
	"slices"
)

// joinedStreams lists the streams that a socket has joined. Most sockets have one or two, which
// then need no heap object. It must not be copied once it has been used.
type joinedStreams struct {
	// packed holds, for each stream, the key's length in two bytes, 1 if it is brief, and the key.
	packed []byte
	inline [40]byte // the first storage for packed
}

const joinedHeadBytes = 3

// joined is a stream, and the options with which it was joined.
type joined struct {
	key   string
	brief bool // the session's chat messages are not stored
}

// index returns the offset of a stream's entry, or -1.
func (all *joinedStreams) index(key string) int {
	for at := 0; at < len(all.packed); {
		end := at + joinedHeadBytes + int(binary.BigEndian.Uint16(all.packed[at:]))
		if string(all.packed[at+joinedHeadBytes:end]) == key {
			return at
		}
		at = end
	}
	return -1
}

func (all *joinedStreams) find(key string) (joined, bool) {
	at := all.index(key)
	return joined{key, at >= 0 && all.packed[at+2] == 1}, at >= 0
}

func (all *joinedStreams) put(j joined) {
	if all.remove(j.key); len(all.packed) == 0 {
		all.packed = all.inline[:0]
	}
	all.packed = append(binary.BigEndian.AppendUint16(all.packed, uint16(len(j.key))), 0)
	if j.brief {
		all.packed[len(all.packed)-1] = 1
	}
	all.packed = append(all.packed, j.key...)
}

func (all *joinedStreams) remove(key string) {
	if at := all.index(key); at >= 0 {
		all.packed = slices.Delete(all.packed, at, at+joinedHeadBytes+len(key))
	}
}
