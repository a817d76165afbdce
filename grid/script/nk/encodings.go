package nk

import (
	"encoding/base64"
	"encoding/hex"
	"strings"
	"unicode/utf8"

	"github.com/google/uuid"
)

func jsonEncode(c Call) {
	c.expect(c.ArgCount() > 0, 1, "value expected")
	text := c.encode(c.Arg(1))
	c.spendBytes(len(text))
	c.ReturnString(text)
}

func jsonDecode(c Call) {
	text := c.CheckString(1)
	c.spendBytes(len(text))
	v, err := c.DecodeJSON(text)
	c.check("not a valid JSON string", err)
	c.Return(v.Native)
}

func binaryToString(c Call) {
	data, ok := c.Arg(1).Bytes()
	c.expect(ok, 1, "expects an ArrayBuffer")
	c.spendBytes(len(data))
	c.expect(utf8.Valid(data), 1, "expects data to be UTF-8 encoded")
	c.returnText(string(data))
}

func stringToBinary(c Call) {
	text := c.CheckString(1)
	c.spendBytes(len(text))
	c.returnBytes([]byte(text))
}

func base16Encode(c Call) { c.returnText(hex.EncodeToString([]byte(c.data(1, "string")))) }

func base16Decode(c Call) {
	data, err := hex.DecodeString(c.data(1, "string"))
	c.check("not a valid base16 string", err)
	c.returnBytes(data)
}

func base64Encode(padded *base64.Encoding) func(Call) {
	return func(c Call) {
		text, e := c.data(1, "string"), padded
		if !c.OptBool(2, true) {
			e = e.WithPadding(base64.NoPadding)
		}
		c.returnText(e.EncodeToString([]byte(text)))
	}
}

// base64Decode accepts input with or without padding. It ignores the script's padding argument,
// which Nakama interprets differently for standard and URL-safe base64.
func base64Decode(unpadded *base64.Encoding, name string) func(Call) {
	failure := "not a valid " + name + " string"
	return func(c Call) {
		text, _ := c.data(1, "string"), c.OptBool(2, true)
		data, err := unpadded.DecodeString(strings.TrimRight(text, "="))
		c.check(failure, err)
		c.returnBytes(data)
	}
}

func randomBytes(c Call) {
	n := c.CheckInt(1)
	c.expect(n >= 1 && n <= 1000, 1, "count must be 1-1000")
	b := make([]byte, n)
	c.Calls.Random(b)
	c.Return(b)
}

func uuidV4(c Call) {
	var id uuid.UUID
	c.replayable().Random(id[:])
	id[6] = id[6]&0x0f | 4<<4 // set the UUID version to 4
	id[8] = id[8]&0x3f | 0x80 // set the standard UUID variant bits
	c.ReturnString(id.String())
}

func uuidBytesToString(c Call) {
	id, err := uuid.FromBytes([]byte(c.data(1, "a UUID byte string")))
	c.expect(err == nil, 1, "not a valid UUID byte string")
	c.ReturnString(id.String())
}

func uuidStringToBytes(c Call) {
	id := c.idFrom(1, c.input(1, "a UUID string"), "not a valid UUID string")
	c.Return(id[:])
}
