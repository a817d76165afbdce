// Package named encodes the named messages of authoritative matches.
//
// A named message is match data with the op code OpCode, and is the array [name, value]. The server
// rejects one with [name, nil, error text]. Throng's SDKs use MessagePack, and Nakama's use JSON. A
// handler reads either and sends MessagePack, which the gateway converts for a Nakama socket.
//
// A call (call.go) is such a message with a number, which gets an answer.
//
// A value is one that JSON can hold, so a handler sees no difference between the formats. As in
// encoding/json, bytes count as base64 text, and integer keys as text.
//
// All functions are safe for concurrent use and for untrusted input.
package named

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/pack"
)

// OpCode is the op code of named messages.
const OpCode = -4

// The limits of a named message. The limits of all match data apply too.
const (
	NameBytesMax = 128 // length of a message's name
	DepthMax     = 30  // levels of objects and arrays in a message's value
	// ValuesPerTickMax limits the values that a script reads from one session in one tick, because
	// each takes far more memory and time in a script than in a message.
	ValuesPerTickMax = 10_000
)

// Message is a parsed message.
type Message struct {
	Name  string
	Error string // why the server has rejected a message with this name, or ""

	packed, text []byte // the value in both formats
	values       int
}

var errShape = errors.New("a named message must be the array [name, value]")

// Parse reads a message in either format. The result may refer to data.
func Parse(data []byte) (m Message, err error) {
	if isJSON(data) {
		data, err = fromJSON(data)
		if err != nil {
			return m, err
		}
	}
	in := pack.NewCursor(data)
	fields := in.Array()
	m.Name = string(in.String())
	if in.Err() != nil || fields < 1 || fields > 3 {
		return Message{}, errShape
	}
	if err := checkName(m.Name); err != nil {
		return Message{}, err
	}
	m.packed = pack.AppendNil(nil)
	if fields > 1 {
		m.packed = in.Raw()
	}
	if fields > 2 {
		m.Error = string(in.String())
	}
	if err := in.Done(); err != nil {
		return m, fmt.Errorf("malformed message: %w", err)
	}
	err = m.convert()
	return m, err
}

// convert validates the message's value, and converts it to JSON.
func (m *Message) convert() error {
	c := converter{in: pack.NewCursor(m.packed), out: make([]byte, 0, 2*len(m.packed)+8)}
	c.value(DepthMax)
	m.text = c.out
	m.values = c.values
	return cmp.Or(c.err, c.in.Err())
}

func isJSON(data []byte) bool {
	return bytes.HasPrefix(bytes.TrimLeft(data, " \t\r\n"), []byte("["))
}

func checkName(name string) error {
	if name == "" || len(name) > NameBytesMax || !utf8.ValidString(name) {
		return fmt.Errorf("a message's name must be text of 1 to %d bytes", NameBytesMax)
	}
	return nil
}

// Values returns how many objects, arrays and scalars the message has.
func (m Message) Values() int { return m.values }

// JSON returns the message's value as JSON.
func (m Message) JSON() []byte { return m.text }

// AppendJSON appends the whole message in the format of Nakama's SDKs.
func (m Message) AppendJSON(b []byte) []byte {
	b = jsonscan.AppendMarshaled(append(b, '['), m.Name)
	b = append(append(b, ','), m.text...)
	if m.Error != "" {
		b = jsonscan.AppendMarshaled(append(b, ','), m.Error)
	}
	return append(b, ']')
}

// Decode stores the message's value in the variable that v points to. A struct's fields are named
// by their msgpack tags, or else by their json tags.
func (m Message) Decode(v any) (err error) {
	defer func() {
		if cause := recover(); cause != nil { // a player's input must not end a match
			err = fmt.Errorf("decode the message %q: %v", m.Name, cause)
		}
	}()
	// Parse has checked all lengths, which the library would trust.
	d := msgpack.NewDecoder(bytes.NewReader(m.packed))
	d.SetCustomStructTag("json")
	d.UseLooseInterfaceDecoding(true)
	if err := d.Decode(v); err != nil {
		return fmt.Errorf("decode the message %q: %w", m.Name, err)
	}
	return nil
}

// Encode returns the data of a message with a Go value. See Message.Decode for the tags.
func Encode(name string, v any) ([]byte, error) {
	b := bytes.NewBuffer(begin(name, 2))
	e := msgpack.NewEncoder(b)
	e.SetCustomStructTag("json")
	e.UseCompactInts(true)
	e.UseCompactFloats(true)
	err := e.Encode(v)
	if err == nil {
		_, err = Parse(b.Bytes())
	}
	if err != nil {
		return nil, fmt.Errorf("encode the message %.200q: %w", name, err)
	}
	return b.Bytes(), nil
}

// EncodeJSON returns the data of a message whose value is given as valid JSON.
func EncodeJSON(name string, text []byte) ([]byte, error) {
	tokens := jsonscan.Tokens(text)
	data, err := appendPacked(begin(name, 2), &tokens, tokens.Next(), DepthMax)
	return data, cmp.Or(checkName(name), err)
}

// errorCharactersMax keeps a rejection small, although it may quote the rejected message.
const errorCharactersMax = 1000

// Rejection returns the data that tells a player why a message has failed. The name may be empty.
func Rejection(name, text string) []byte {
	if checkName(name) != nil {
		name = "?"
	}
	return pack.AppendString(pack.AppendNil(begin(name, 3)), errorText(text))
}

// errorText returns a text that is valid UTF-8, and neither empty nor long.
func errorText(text string) string {
	text = fmt.Sprintf("%.*s", errorCharactersMax, cmp.Or(text, "the message has failed"))
	return string([]rune(text))
}

func begin(name string, fields int) []byte {
	return pack.AppendString(pack.AppendArray(nil, fields), name)
}

func fromJSON(text []byte) ([]byte, error) {
	if !json.Valid(text) {
		return nil, fmt.Errorf("malformed message: %w", json.Unmarshal(text, new(any)))
	}
	tokens := jsonscan.Tokens(text)
	return appendPacked(nil, &tokens, tokens.Next(), DepthMax+1)
}
