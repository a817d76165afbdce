package grid

import (
	"crypto/sha1"
	"encoding/hex"
	"fmt"
	"log/slog"
	"strings"
	"uuid"

	"github.com/cespare/xxhash/v2"
)

// Slots is the number of hash slots in the grid. It never changes.
const Slots = 4096

// Slot is the number of a hash slot, below Slots.
type Slot uint16

// SlotOf returns the slot for a routing key, such as a board name.
func SlotOf[T string | []byte](key T) Slot {
	return Slot(xxhash.Sum64([]byte(key)) % Slots)
}

// Kind is the numeric type of a request, command, query or push; see docs/protocol.md. The high
// byte identifies the feature, and the low byte is in one of these ranges:
//
//	0x00 to 0x7f  client requests
//	0x80 to 0xdf  internal messages
//	0xe0 to 0xff  pushes
type Kind uint16

// Internal reports whether clients are forbidden to send this kind.
func (k Kind) Internal() bool { return k&0xff >= 0x80 }

// ForGateways reports whether a push of this kind is consumed by the gateway instead of the client.
func (k Kind) ForGateways() bool { return k&0xff >= 0xf0 }

// ID is a UUID, such as a user, owner or client id.
type ID [16]byte

// ParseID parses an id in exactly the format that String returns.
func ParseID(text string) (id ID, err error) {
	if len(text) == 36 {
		digits := text[0:8] + text[9:13] + text[14:18] + text[19:23] + text[24:]
		_, err = hex.Decode(id[:], []byte(digits))
	}
	if err != nil || id.String() != text {
		return ID{}, fmt.Errorf("%.64q is not a valid id: want a UUID like %v", text, ID{15: 1})
	}
	return id, nil
}

// ParseUUID parses an id that a game has written. Unlike ParseID, it also accepts upper case,
// missing dashes, the prefix "urn:uuid:", and one pair of braces, quotes or other delimiters.
func ParseUUID(text string) (ID, error) {
	const size, urn = 36, "urn:uuid:"
	// The standard parser accepts only braces, and the prefix only in lower case.
	if len(text) == size+2 {
		text = text[1 : 1+size]
	} else if len(text) == len(urn)+size && strings.EqualFold(text[:len(urn)], urn) {
		text = text[len(urn):]
	}
	id, err := uuid.Parse(text)
	return ID(id), err
}

// String formats the id as a standard UUID with dashes.
func (id ID) String() string {
	var b [36]byte
	hex.Encode(b[0:8], id[0:4])
	hex.Encode(b[9:13], id[4:6])
	hex.Encode(b[14:18], id[6:8])
	hex.Encode(b[19:23], id[8:10])
	hex.Encode(b[24:36], id[10:16])
	b[8], b[13], b[18], b[23] = '-', '-', '-', '-'
	return string(b[:])
}

// LogValue makes a JSON log show the id as text instead of 16 numbers.
func (id ID) LogValue() slog.Value { return slog.StringValue(id.String()) }

// SessionID uniquely identifies a session. It combines the user's slot with that slot's logical
// time when the session was opened.
type SessionID uint64

// slotBits is the number of low bits of a SessionID that hold the slot.
const slotBits = 12

// SessionIDOf returns the id of the session opened in slot at logical time stamp.
func SessionIDOf(stamp int64, slot Slot) SessionID {
	return SessionID(uint64(stamp)<<slotBits | uint64(slot))
}

// Slot returns the slot of the session's user.
func (s SessionID) Slot() Slot { return Slot(s % Slots) }

// Opened returns the logical time at which the session was opened.
func (s SessionID) Opened() int64 { return int64(s >> slotBits) }

// users is the UUIDv5 namespace from which user ids are derived. It must never change, because a
// user without a stored account would then get a different id.
var users = ID{
	0x9c, 0x5e, 0x3b, 0x1d, 0x77, 0x4a, 0x4f, 0x0e,
	0x8d, 0x21, 0x6b, 0x1f, 0xe2, 0x90, 0x54, 0xc7,
}

// UserID returns the user id of the first account created for an identity, given its provider (such
// as "custom") and id. The result is a UUIDv5, so it is the same on every node.
func UserID(provider, id string) ID { return DeriveID(users, provider+":"+id) }

// IsDerived reports whether id is a UUIDv5, as user ids are unless they were imported.
func (id ID) IsDerived() bool { return id[6]>>4 == 5 && id[8]>>6 == 2 }

// ClientID derives the namespace for a client's request ids from its user and a nonce chosen by the
// client. Including the user prevents access to other users' request ids.
func ClientID(user ID, nonce []byte) ID { return DeriveID(user, string(nonce)) }

// DeriveID returns the UUIDv5 of a name in a namespace, as defined in RFC 9562. Such ids are
// stored, so the result must never change.
func DeriveID(space ID, name string) ID {
	h := sha1.New()
	h.Write(space[:])
	h.Write([]byte(name))
	var id ID
	copy(id[:], h.Sum(nil))
	id[6] = id[6]&0x0f | 0x50
	id[8] = id[8]&0x3f | 0x80
	return id
}

// Level is how fresh a read must be.
type Level uint8

// The read levels. Their values are part of the wire protocol.
const (
	Leader       Level = 0 // answered by the shard's leader under its lease: the default
	Linearizable Level = 1 // the leader first confirms its leadership with a majority
	Stale        Level = 2 // answered by any replica, which may be out of date
)
