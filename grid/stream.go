package grid

import (
	"bytes"
	"math"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// StreamKind is the type of a stream. Its values are part of the wire protocol.
type StreamKind uint8

// The stream kinds. StreamDirect to StreamParty require permission to join; see Closed.
const (
	StreamStatus StreamKind = 1  // a user's status; named by the user id
	StreamRoom   StreamKind = 2  // a chat room
	StreamDirect StreamKind = 3  // direct chat; named by both user ids, the lower first
	StreamGroup  StreamKind = 4  // a group's members; named by the group id
	StreamMatch  StreamKind = 5  // a match's players; named by the match id
	StreamParty  StreamKind = 6  // a party; named by the party id
	StreamCustom StreamKind = 16 // defined by the game
)

// Closed reports whether players need permission to join streams of this kind. Only members of such
// a stream can read it.
func (k StreamKind) Closed() bool { return k >= StreamDirect && k <= StreamParty }

// ids returns the number of ids in a stream name of this kind, or 0 if the name is text.
func (k StreamKind) ids() int {
	switch k {
	case StreamStatus, StreamGroup, StreamMatch, StreamParty:
		return 1
	case StreamDirect:
		return 2
	}
	return 0
}

// StreamNameBytesMax bounds the name of a stream. A socket's longest list of streams must fit one
// value of a snapshot.
const StreamNameBytesMax = 512

// shortNameBytes is the limit on a stream's name below feature level 4.
const shortNameBytes = 128

// KeyBuffer is a stack buffer for a stream key of the usual size. Appending moves a longer key to
// the heap.
type KeyBuffer [1 + shortNameBytes]byte

// A stream key is one kind byte followed by the stream's name. It is also the routing key, so a
// stream's presences and chat channel share a slot. SlotOfStream has the exception.

// AppendKey appends the key of a stream.
func AppendKey[T string | []byte](b []byte, kind StreamKind, name T) []byte {
	return append(append(b, byte(kind)), name...)
}

// StatusKey appends the key of a user's status stream.
func StatusKey(b []byte, user ID) []byte { return AppendKey(b, StreamStatus, user[:]) }

// StatusLevel is the feature level from which a status stream is stored in its user's slot, so that
// one command opens a session and shows its status. Package session moves the older presences.
const StatusLevel = 5

// AwayLevel is the feature level from which matches, parties and the matchmaker learn that a
// session is disconnected, and a session learns why it was removed from a match or party.
const AwayLevel = 5

// PlaceHeld is how long a disconnected session keeps its seat and its leadership, even if other
// players want them. It covers a page reload or a reconnect.
const PlaceHeld = 3 * time.Second

// SlotOfStream returns the slot that stores a stream's presences. Only a slot that has not reached
// StatusLevel passes false for moved.
func SlotOfStream(key []byte, moved bool) Slot {
	if moved && StreamKind(key[0]) == StreamStatus {
		key = key[1:]
	}
	return SlotOf(key)
}

// DirectKey returns the stream key of the direct chat between two users.
func DirectKey(a, b ID) string {
	if bytes.Compare(a[:], b[:]) > 0 {
		a, b = b, a
	}
	return string(append(AppendKey(nil, StreamDirect, a[:]), b[:]...))
}

// AppendStream appends a stream key in its wire form, [kind, name]. The name is text or the bytes
// of one or two ids. An empty key produces a value that every server rejects.
func AppendStream[T string | []byte](b []byte, key T) []byte {
	if len(key) == 0 {
		return pack.AppendArray(b, 0)
	}
	b = pack.AppendArray(b, 2)
	b = pack.AppendUint(b, uint64(key[0]))
	if StreamKind(key[0]).ids() > 0 {
		return pack.AppendBytes(b, []byte(key[1:]))
	}
	return pack.AppendString(b, key[1:])
}

// ReadStream decodes a stream in its wire form and appends its key to b. It does not check
// permissions. Its errors are suitable for clients.
func ReadStream(in *pack.Cursor, b []byte) ([]byte, error) {
	n := in.Array()
	kind := in.Uint()
	if err := in.Err(); err != nil {
		return b, err
	}
	if n < 2 {
		return b, fault.New(fault.InvalidArgument, "a stream of %d fields: want [kind, name]", n)
	}
	sort := StreamKind(min(kind, math.MaxUint8))
	var name []byte
	if sort.ids() > 0 {
		name = in.Bytes()
	} else if sort == StreamRoom || sort == StreamCustom {
		name = in.String()
	}
	if err := in.Err(); err != nil {
		return b, err
	}
	if err := checkStream(sort, name); err != nil {
		return b, err
	}
	for range n - 2 {
		in.Skip()
	}
	return AppendKey(b, sort, name), in.Err()
}

// ReadStreamKey decodes a stream in its wire form, and returns the stream's key as a new string.
func ReadStreamKey(in *pack.Cursor) (string, error) {
	var buf KeyBuffer
	key, err := ReadStream(in, buf[:0])
	return string(key), err
}

// checkStream validates a stream's kind and name.
func checkStream(kind StreamKind, name []byte) error {
	switch ids := kind.ids(); {
	case kind == StreamRoom, kind == StreamCustom:
		return checkStreamName(name)
	case ids == 0:
		return errNoKind(kind)
	case len(name) != ids*len(ID{}):
		return fault.New(fault.InvalidArgument,
			"a stream of kind %d is named by the %d bytes of its ids, not by %d",
			kind, ids*len(ID{}), len(name))
	case kind == StreamDirect && bytes.Compare(name[:len(ID{})], name[len(ID{}):]) > 0:
		return fault.New(fault.InvalidArgument,
			"the stream of two players is named by their ids, the lower first")
	}
	return nil
}

// errNoKind returns the error for an unknown stream kind. The text must never change. Replicas
// store it as the request's result, so replicas that run different releases must produce the same
// text.
func errNoKind(kind StreamKind) error {
	return fault.New(fault.InvalidArgument,
		"there is no kind of stream %d: use %d (status), %d (room) or %d (custom)",
		kind, StreamStatus, StreamRoom, StreamCustom)
}

// CheckStream rejects the streams that replicas running an older release would reject: long names
// below feature level 4, and direct, group, match and party streams below level 2.
func (t *Turn) CheckStream(key []byte) error {
	if t.FeatureLevel < 4 && len(key) > 1+shortNameBytes {
		return errNameLength(len(key)-1, shortNameBytes)
	}
	if t.FeatureLevel < 2 && len(key) > 0 && StreamKind(key[0]).Closed() {
		return errNoKind(StreamKind(key[0]))
	}
	return nil
}

func errNameLength(length, limit int) error {
	return fault.InvalidOrOver(length > 0,
		"a stream's name of %d bytes: use 1 to %d", length, limit)
}

func checkStreamName(name []byte) error {
	if len(name) == 0 || len(name) > StreamNameBytesMax {
		return errNameLength(len(name), StreamNameBytesMax)
	}
	for rest := name; len(rest) > 0; {
		r, n := utf8.DecodeRune(rest)
		if r == utf8.RuneError && n == 1 {
			return fault.New(fault.InvalidArgument,
				"the stream's name %q is not UTF-8: send text", name)
		}
		if unicode.IsControl(r) {
			return fault.New(fault.InvalidArgument,
				"the stream's name %q has the control character %U: leave it out", name, r)
		}
		rest = rest[n:]
	}
	return nil
}

// The id of a server-run match is a version 8 UUID. It contains the fixed bytes matchMark at offset
// matchMarkAt, followed by the match type. Random and name-based UUIDs have other versions, so they
// cannot be mistaken for such an id.
const (
	matchMarkAt = 6
	matchMark   = "\x8a\x7c\xb0"
)

// MarkMatch turns random bytes into a match id that encodes the match type, such as authoritative
// or turn-based. The sort argument is a match.Sort.
func MarkMatch(random ID, sort uint8) ID {
	copy(random[matchMarkAt:], matchMark)
	if random[matchMarkAt+len(matchMark)] = sort; sort == 0 {
		random[matchMarkAt] = 0x4a
	}
	return random
}

// MatchSort returns the match type encoded in a stream key, or 0 if the key encodes none.
func MatchSort[T string | []byte](key T) uint8 {
	const at, end = 1 + matchMarkAt, 1 + matchMarkAt + len(matchMark)
	if len(key) != 1+len(ID{}) || StreamKind(key[0]) != StreamMatch ||
		string(key[at:end]) != matchMark {
		return 0
	}
	return key[end]
}

// HostedSort is the match type of a hosted match, and HostedLevel the feature level that introduced
// it. See package hosted.
const (
	HostedSort  = 3
	HostedLevel = 7
)

// IsHosted reports whether the rules for hosted matches apply to a stream.
func (t *Turn) IsHosted(key []byte) bool {
	return MatchSort(key) == HostedSort && t.FeatureLevel >= HostedLevel
}
