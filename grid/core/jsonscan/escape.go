package jsonscan

import (
	"bytes"
	"encoding/hex"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Unsafe reports whether a character can control a terminal, break a line or reorder the text
// around it.
func Unsafe(r rune) bool {
	if r <= unicode.MaxLatin1 {
		return unicode.IsControl(r)
	}
	return r == '\u2028' || r == '\u2029' || unicode.Is(unicode.Bidi_Control, r)
}

// AppendEscape appends a character below U+10000 as \uXXXX.
func AppendEscape(b []byte, r rune) []byte {
	return hex.AppendEncode(append(b, '\\', 'u'), []byte{byte(r >> 8), byte(r)})
}

// Printable converts JSON or plain text to valid UTF-8 that is safe to show in a terminal. It
// escapes Unsafe characters other than tabs and line feeds, so compact JSON still decodes to the
// same value. Invalid bytes and unpaired surrogate escapes become U+FFFD.
func Printable(text []byte) []byte {
	out := make([]byte, 0, len(text))
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		switch {
		case r == '\\':
			out, size = appendEscaped(out, text)
		case Unsafe(r) && r != '\n' && r != '\t':
			out = AppendEscape(out, r)
		default:
			out = utf8.AppendRune(out, r)
		}
		text = text[size:]
	}
	return out
}

const escapeBytes = len(`\u0000`)

// appendEscaped handles a backslash at the start of text. It copies the backslash, or a whole
// escaped backslash or surrogate pair, and replaces an unpaired surrogate with U+FFFD. It returns
// the number of bytes consumed.
func appendEscaped(out, text []byte) (_ []byte, size int) {
	switch first := escapedUnit(text); {
	case bytes.HasPrefix(text, []byte(`\\`)):
		size = 2
	case !utf16.IsSurrogate(first):
		size = 1
	case utf16.DecodeRune(first, escapedUnit(text[escapeBytes:])) == utf8.RuneError:
		return AppendEscape(out, utf8.RuneError), escapeBytes
	default:
		size = 2 * escapeBytes
	}
	return append(out, text[:size]...), size
}

// HasLoneSurrogate reports whether JSON contains an escaped half of a surrogate pair without the
// other half.
func HasLoneSurrogate(text []byte) bool {
	for {
		i := bytes.IndexByte(text, '\\')
		if i < 0 {
			return false
		}
		text = text[i:]
		switch first := escapedUnit(text); {
		case !utf16.IsSurrogate(first):
			text = text[min(2, len(text)):] // the escaped character may be a backslash
		case utf16.DecodeRune(first, escapedUnit(text[escapeBytes:])) == utf8.RuneError:
			return true
		default:
			text = text[2*escapeBytes:]
		}
	}
}

// escapedUnit returns the value of a leading \uXXXX, or zero.
func escapedUnit(text []byte) rune {
	var unit [2]byte
	if len(text) < escapeBytes || !bytes.HasPrefix(text, []byte(`\u`)) {
		return 0
	}
	if _, err := hex.Decode(unit[:], text[2:escapeBytes]); err != nil {
		return 0
	}
	return rune(unit[0])<<8 | rune(unit[1])
}
