package nk

import (
	"encoding/base64"
	"encoding/hex"
	"strings"
	"unicode/utf8"
	"uuid"
)

// nk.json_encode
// Differs: up to 100 levels deep; the decoded value must fit in the memory limit of the call
func jsonEncode(c Call) {
	c.expect(c.ArgCount() > 0, 1, "value expected")
	text := c.encode(c.Arg(1))
	c.spendBytes(len(text))
	c.ReturnString(text)
}

// nk.json_decode
// Differs: up to 100 levels deep; the decoded value must fit in the memory limit of the call
func jsonDecode(c Call) {
	text := c.CheckString(1)
	c.spendBytes(len(text))
	v, err := c.DecodeJSON(text)
	c.check("not a valid JSON string", err)
	c.Return(v.Native)
}

// nk.binary_to_string(data: ArrayBufferLike | Uint8Array): string - Decodes UTF-8 bytes, such as a
// match message's data.
func binaryToString(c Call) {
	data, ok := c.Arg(1).Bytes()
	c.expect(ok, 1, "expects an ArrayBuffer")
	c.spendBytes(len(data))
	c.expect(utf8.Valid(data), 1, "expects data to be UTF-8 encoded")
	c.returnText(string(data))
}

// nk.string_to_binary(text: string): ArrayBuffer - Encodes a string as UTF-8.
func stringToBinary(c Call) {
	text := c.CheckString(1)
	c.spendBytes(len(text))
	c.returnBytes([]byte(text))
}

// nk.base16_encode(data: Bytes): string - Encodes data in hexadecimal.
func base16Encode(c Call) { c.returnText(hex.EncodeToString([]byte(c.data(1, "string")))) }

// nk.base16_decode(text: string): ArrayBuffer - Decodes hexadecimal.
func base16Decode(c Call) {
	data, err := hex.DecodeString(c.data(1, "string"))
	c.check("not a valid base16 string", err)
	c.returnBytes(data)
}

// nk.base64_encode(data: Bytes, padding?: boolean): string - Encodes data in base64, with padding
// by default.
// nk.base64url_encode(data: Bytes, padding?: boolean): string - Encodes data in URL-safe base64,
// with padding by default.
func base64Encode(padded *base64.Encoding) func(Call) {
	return func(c Call) {
		text, e := c.data(1, "string"), padded
		if !c.OptBool(2, true) {
			e = e.WithPadding(base64.NoPadding)
		}
		c.returnText(e.EncodeToString([]byte(text)))
	}
}

// base64Decode ignores the padding argument, which Nakama interprets differently per alphabet.
// nk.base64_decode(text: string, padding?: boolean): ArrayBuffer - Decodes base64.
// nk.base64url_decode(text: string, padding?: boolean): ArrayBuffer - Decodes URL-safe base64.
// Differs: accept input with or without padding, and ignore the second argument
func base64Decode(unpadded *base64.Encoding, name string) func(Call) {
	failure := "not a valid " + name + " string"
	return func(c Call) {
		text, _ := c.data(1, "string"), c.OptBool(2, true)
		data, err := unpadded.DecodeString(strings.TrimRight(text, "="))
		c.check(failure, err)
		c.returnBytes(data)
	}
}

// nk.secure_random_bytes(count: number): ArrayBuffer - Returns 1 to 1,000 unpredictable bytes.
func randomBytes(c Call) {
	n := c.CheckInt(1)
	c.expect(n >= 1 && n <= 1000, 1, "count must be 1-1000")
	b := make([]byte, n)
	c.Calls.Random(b)
	c.Return(b)
}

// nk.uuid_v4(): string - Returns a random UUID.
// Differs in JavaScript: Nakama's JavaScript has `uuidv4`, but not the two conversions
func uuidV4(c Call) {
	var id uuid.UUID
	c.api.Replayable(c.CallContext()).Random(id[:])
	id[6] = id[6]&0x0f | 4<<4 // set the UUID version to 4
	id[8] = id[8]&0x3f | 0x80 // set the standard UUID variant bits
	c.ReturnString(id.String())
}

// nk.uuid_bytes_to_string(data: Bytes): string - Formats 16 bytes as a UUID.
// Differs in JavaScript: Nakama's JavaScript has `uuidv4`, but not the two conversions
func uuidBytesToString(c Call) {
	data := []byte(c.data(1, "a UUID byte string"))
	c.expect(len(data) == len(uuid.UUID{}), 1, "not a valid UUID byte string")
	c.ReturnString(uuid.UUID(data).String())
}

// nk.uuid_string_to_bytes(uuid: string): ArrayBuffer - Returns a UUID's 16 bytes.
// Differs in JavaScript: Nakama's JavaScript has `uuidv4`, but not the two conversions
func uuidStringToBytes(c Call) {
	id := c.idFrom(1, c.input(1, "a UUID string"), "not a valid UUID string")
	c.Return(id[:])
}
