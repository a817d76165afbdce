package grid

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// CheckFields returns an error if n, the field count of a request or command, is less than want.
func CheckFields(n, want int) error {
	if n < want {
		return fault.New(fault.InvalidArgument,
			"the request has %d fields and needs at least %d: see docs/protocol.md", n, want)
	}
	return nil
}

// AppendSession appends a session id in its wire form. That is 8 raw bytes, because JavaScript
// numbers cannot hold 64-bit integers.
func AppendSession(b []byte, s SessionID) []byte {
	var id [8]byte
	binary.BigEndian.PutUint64(id[:], uint64(s))
	return pack.AppendBytes(b, id[:])
}

// ReadSession decodes a session id from its 8-byte wire form. It rejects the zero id.
func ReadSession(in *pack.Cursor) (SessionID, error) {
	b := in.Bytes()
	if err := in.Err(); err != nil {
		return 0, err
	}
	if len(b) != 8 {
		return 0, fault.New(fault.InvalidArgument,
			"a session id of %d bytes: it has 8, as the server gave them", len(b))
	}
	s := SessionID(binary.BigEndian.Uint64(b))
	if s == 0 {
		return 0, fault.New(fault.InvalidArgument,
			"the session id of zeros is no session's: send one that the server gave")
	}
	return s, nil
}

// ReadID reads the 16 bytes of an id.
func ReadID(in *pack.Cursor) (ID, error) { return readID(in, "an id") }

func readID(in *pack.Cursor, what string) (id ID, err error) {
	b := in.Bytes()
	if err := in.Err(); err != nil {
		return id, err
	}
	if len(b) != len(id) {
		return id, fault.New(fault.InvalidArgument,
			"%s of %d bytes: it is a UUID of %d", what, len(b), len(id))
	}
	copy(id[:], b)
	return id, nil
}

// ReadUser reads a user id. It rejects the zero id.
func ReadUser(in *pack.Cursor) (id ID, err error) {
	if id, err = readID(in, "a user id"); err == nil && id == (ID{}) {
		err = fault.New(fault.InvalidArgument, "the zero UUID is no user's: name a user")
	}
	return id, err
}

// AppendIDs appends a list of ids.
func AppendIDs(b []byte, ids []ID) []byte {
	b = pack.AppendArray(b, len(ids))
	for i := range ids {
		b = pack.AppendBytes(b, ids[i][:])
	}
	return b
}

// ReadIDs reads a list of ids. It returns an error if the list exceeds the given maximum length.
func ReadIDs(in *pack.Cursor, most int) ([]ID, error) { return readIDs(in, most, ReadID) }

// ReadUsers is like ReadIDs but rejects zero ids.
func ReadUsers(in *pack.Cursor, most int) ([]ID, error) { return readIDs(in, most, ReadUser) }

func readIDs(in *pack.Cursor, most int, read func(*pack.Cursor) (ID, error)) ([]ID, error) {
	n := in.Array()
	if n > most {
		return nil, fault.OverLimit("%d ids: name up to %d at a time", n, most)
	}
	ids := make([]ID, n)
	for i := range ids {
		var err error
		if ids[i], err = read(in); err != nil {
			return nil, err
		}
	}
	return ids, in.Err()
}

// Routed returns the results of a Prepare function whose command or query starts with its routing
// key, as bytes. The body is out with that command or query appended.
func Routed(out, body []byte) (key, _ []byte, _ error) {
	in := pack.NewCursor(body[len(out):])
	in.Array()
	return in.Bytes(), body, nil
}

// CheckKey validates a stream key.
func CheckKey(key []byte) error {
	if len(key) == 0 {
		return fault.New(fault.InvalidArgument, "a stream without a kind: send [kind, name]")
	}
	return checkStream(StreamKind(key[0]), key[1:])
}

// IsObject reports whether text is a valid JSON object.
func IsObject(text []byte) bool {
	return bytes.HasPrefix(bytes.TrimLeft(text, " \t\r\n"), []byte("{")) &&
		json.Valid(text) && utf8.Valid(text)
}
