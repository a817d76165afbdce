package pack

// Kind is the type of a msgpack value.
type Kind uint8

// The value types. KindOther covers floats and extensions, which only games use.
const (
	KindOther Kind = iota // also returned at the end of the input
	KindNil
	KindBool
	KindNumber
	KindString
	KindBytes
	KindArray
	KindMap
)

// Kind returns the kind of the next value.
func (c *Cursor) Kind() Kind {
	if c.err != nil || c.off >= len(c.buf) {
		return KindOther
	}
	return kindOf(c.buf[c.off])
}

// kindOf returns the type of a value that starts with the msgpack format byte f.
func kindOf(f byte) Kind {
	switch {
	case f < fixMap || f >= fixNegative || f >= codeUint8 && f <= codeInt64:
		return KindNumber
	case f&0xf0 == fixMap || f == codeMap16 || f == codeMap32:
		return KindMap
	case isArray(f):
		return KindArray
	case f&0xe0 == fixStr || f == codeStr8 || f == codeStr16 || f == codeStr32:
		return KindString
	case f == codeBin8 || f == codeBin16 || f == codeBin32:
		return KindBytes
	case f == codeFalse || f == codeTrue:
		return KindBool
	case f == codeNil:
		return KindNil
	}
	return KindOther
}

// formatName describes a format byte's type for error messages.
func formatName(f byte) string {
	switch f {
	case codeFloat32, codeFloat64:
		return "a fraction"
	case codeNever:
		return "the byte 0xc1, which msgpack never uses"
	}
	return kindNames[kindOf(f)]
}

var kindNames = [...]string{KindOther: "an extension", KindNil: "nil", KindBool: "a boolean",
	KindNumber: "a number", KindString: "a string", KindBytes: "bytes", KindArray: "an array",
	KindMap: "a map"}
