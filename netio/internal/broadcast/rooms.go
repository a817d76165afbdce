package broadcast

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/arena"
)

// rooms holds a loop's stream subscriptions, mirroring the state in the users' slots. It belongs to
// the loop's goroutine.
//
// Most streams carry a user's online status, and have a short key and a single member. They need no
// heap object and no pointer. Entries refer to each other by index, and index 0 means none. Members
// are rows of the loop's connection table, so a connection must leave its rooms before it gives up
// its row.
type rooms struct {
	byShortKey    map[shortKey]uint32
	byLongKey     map[string]uint32
	all           arena.Arena[room]
	extensions    arena.Arena[extension]
	subscriptions arena.Arena[subscription]
	perSlot       [grid.Slots]uint32 // number of rooms per slot
}

// shortKey is a stream key's length, followed by the key.
type shortKey [20]byte

// shorten returns key as a shortKey, or false if it is too long.
func shorten(key []byte) (short shortKey, fits bool) {
	if len(key) >= len(short) {
		return short, false
	}
	short[0] = byte(copy(short[1:], key))
	return short, true
}

// room holds one stream's subscribers on one event loop.
type room struct {
	key       shortKey  // zero if the key is too long
	one       [1]uint32 // the only member, unless there is an extension
	extension uint32
}

// extension is the part of a room that exists if its key is long, or once it has had two members.
type extension struct {
	longKey []byte   // nil if the key is short
	members []uint32 // unordered
}

// membersKept is the capacity up to which a member list is never shrunk.
const membersKept = 64

func (s *rooms) init() {
	s.byShortKey, s.byLongKey = make(map[shortKey]uint32), make(map[string]uint32)
	s.all.Add()
	s.subscriptions.Add()
	s.extensions.Add()
}

// find returns the index of a stream's room, or 0.
func (s *rooms) find(key []byte) uint32 {
	if short, fits := shorten(key); fits {
		return s.byShortKey[short]
	}
	return s.byLongKey[string(key)]
}

// key returns the stream key of room i. It is valid until the next room is created.
func (s *rooms) key(i uint32) []byte {
	r := s.all.At(i)
	if long := s.extensions.At(r.extension).longKey; long != nil {
		return long
	}
	return r.key[1 : 1+r.key[0]]
}

// members returns the members of room i, or nil if i is 0.
func (s *rooms) members(i uint32) []uint32 {
	r := s.all.At(i)
	if i != 0 && r.extension == 0 {
		return r.one[:]
	}
	return s.extensions.At(r.extension).members
}

// create adds a room with one member, and returns its index.
func (s *rooms) create(key []byte, member uint32) uint32 {
	i := s.all.Add()
	short, fits := shorten(key)
	*s.all.At(i) = room{key: short, one: [1]uint32{member}}
	if fits {
		s.byShortKey[short] = i
	} else {
		s.byLongKey[string(key)] = i
		s.extend(i).longKey = append([]byte(nil), key...)
	}
	return i
}

// extend returns the extension of room i, creating it if needed.
func (s *rooms) extend(i uint32) *extension {
	r := s.all.At(i)
	if r.extension == 0 {
		r.extension = s.extensions.Add()
		s.extensions.At(r.extension).members = []uint32{r.one[0]}
	}
	return s.extensions.At(r.extension)
}

// delete removes room i.
func (s *rooms) delete(i uint32) {
	r := s.all.At(i)
	if x := s.extensions.At(r.extension); x.longKey != nil {
		delete(s.byLongKey, string(x.longKey))
	} else {
		delete(s.byShortKey, r.key)
	}
	if r.extension != 0 {
		*s.extensions.At(r.extension) = extension{}
		s.extensions.Free(r.extension)
	}
	s.all.Free(i)
}
