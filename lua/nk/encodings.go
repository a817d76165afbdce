package nk

import (
	"encoding/base64"
	"encoding/hex"
	"strings"

	"github.com/google/uuid"
	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/sandbox"
)

func (m *Module) encodings() map[string]lua.LGFunction {
	return map[string]lua.LGFunction{
		"base64_encode":    m.base64Encode(base64.StdEncoding),
		"base64_decode":    m.base64Decode(base64.RawStdEncoding, "base64"),
		"base64url_encode": m.base64Encode(base64.URLEncoding),
		"base64url_decode": m.base64Decode(base64.RawURLEncoding, "base64 url"),
		"base16_encode": func(l *lua.LState) int {
			return m.made(l, hex.EncodeToString([]byte(m.input(l, 1, "string"))))
		},
		"base16_decode": func(l *lua.LState) int {
			data, err := hex.DecodeString(m.input(l, 1, "string"))
			if err != nil {
				l.RaiseError("not a valid base16 string: %s", err)
			}
			return m.made(l, string(data))
		},
		"uuid_v4":              m.uuidV4,
		"uuid_bytes_to_string": m.uuidBytesToString,
		"uuid_string_to_bytes": m.uuidStringToBytes,
		"secure_random_bytes":  m.randomBytes,
		"file_read":            m.fileRead,
	}
}

// input returns a text that may not be empty, and takes the work to go through it from the script's
// instructions.
func (m *Module) input(l *lua.LState, n int, what string) string {
	text := l.CheckString(n)
	if text == "" {
		l.ArgError(n, "expects "+what)
	}
	m.state.Spend(len(text) / 16)
	return text
}

// made returns a text to the script, unless it is too long.
func (m *Module) made(l *lua.LState, text string) int {
	if len(text) > sandbox.StringBytesMax {
		l.RaiseError("a string of %d bytes: at most %d", len(text), sandbox.StringBytesMax)
	}
	l.Push(lua.LString(text))
	return 1
}

func (m *Module) base64Encode(padded *base64.Encoding) lua.LGFunction {
	return func(l *lua.LState) int {
		text, e := m.input(l, 1, "string"), padded
		if !l.OptBool(2, true) {
			e = e.WithPadding(base64.NoPadding)
		}
		return m.made(l, e.EncodeToString([]byte(text)))
	}
}

// base64Decode takes texts with padding and without, whatever the second argument says: in Nakama
// it has another meaning for each alphabet.
func (m *Module) base64Decode(bare *base64.Encoding, what string) lua.LGFunction {
	return func(l *lua.LState) int {
		text := m.input(l, 1, "string")
		l.OptBool(2, true)
		data, err := bare.DecodeString(strings.TrimRight(text, "="))
		if err != nil {
			l.RaiseError("not a valid %s string: %s", what, err)
		}
		return m.made(l, string(data))
	}
}

func (m *Module) randomBytes(l *lua.LState) int {
	n := l.CheckInt(1)
	if n < 1 || n > 1000 {
		l.ArgError(1, "count must be 1-1000")
	}
	b := make([]byte, n)
	m.Calls.Random(b)
	return m.made(l, string(b))
}

func (m *Module) uuidV4(l *lua.LState) int {
	var id uuid.UUID
	m.draws().Random(id[:])
	id[6] = id[6]&0x0f | 4<<4 // the version
	id[8] = id[8]&0x3f | 0x80 // and the variant
	return m.made(l, id.String())
}

func (m *Module) uuidBytesToString(l *lua.LState) int {
	id, err := uuid.FromBytes([]byte(m.input(l, 1, "a UUID byte string")))
	if err != nil {
		l.ArgError(1, "not a valid UUID byte string")
	}
	return m.made(l, id.String())
}

func (m *Module) uuidStringToBytes(l *lua.LState) int {
	id, err := uuid.Parse(m.input(l, 1, "a UUID string"))
	if err != nil {
		l.ArgError(1, "not a valid UUID string")
	}
	return m.made(l, string(id[:]))
}
