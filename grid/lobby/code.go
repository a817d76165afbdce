package lobby

import (
	"errors"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// plainLevel is the feature level from which a new match is stored under its NormalCode.
const plainLevel = 8

// A lobby's key is its handler's name, the options that select it, this separator, and its code.
const separator = "\x00"

// CheckModule returns an error unless a handler's name can be part of a key.
func CheckModule(module string) error {
	if strings.Contains(module, separator) {
		return fault.New(fault.InvalidArgument, "the match's name contains a null character")
	}
	return nil
}

// CodeKey returns the key of the lobby with a code, which must be a result of StoredCode.
func CodeKey(module, code string) string { return module + separator + code }

// Code returns the code in a lobby's key.
func Code(key string) string {
	_, code, _ := strings.Cut(key, separator)
	return code
}

// HasCode reports whether a key belongs to a lobby with a code.
func HasCode(key string) bool { return Code(key) != "" }

// NormalCode validates a code, and returns it without what depends on a player's keyboard: in upper
// case, in ordinary width, and without spaces or hyphens.
func NormalCode(code string) (string, error) {
	plain := strings.Map(dropHyphen, strings.Map(foldRune, norm.NFKC.String(code)))
	switch {
	case !utf8.ValidString(code):
		return "", fault.New(fault.InvalidArgument, "the code is not UTF-8")
	case plain == "" && code != "":
		return "", fault.New(fault.InvalidArgument, "the code has only spaces and hyphens")
	case len(plain) > CodeBytesMax:
		return "", fault.OverLimit("a code of %d bytes: use up to %d", len(plain), CodeBytesMax)
	}
	return plain, nil
}

// foldRune drops spaces, and the invisible characters that come along when a code is pasted.
func foldRune(r rune) rune {
	if unicode.IsSpace(r) || unicode.In(r, unicode.Cf, unicode.Cc) {
		return -1
	}
	return unicode.ToUpper(unicode.ToLower(r))
}

func dropHyphen(r rune) rune {
	const japaneseHyphenKey = 'ー'
	if unicode.Is(unicode.Dash, r) || r == japaneseHyphenKey {
		return -1
	}
	return r
}

// StoredCode returns the form of a code under which its match is stored, or will be. Level 7 has
// kept hyphens and wide letters, and its matches may still run. find returns ErrUnknownCode unless
// a match has a form.
func StoredCode(s *grid.Services, code string, find func(form string) error) (string, error) {
	plain, err := NormalCode(code)
	typed := strings.Map(foldRune, code)
	if err != nil || typed == plain || len(typed) > CodeBytesMax {
		return plain, err
	}
	existing, next := typed, plain
	if !s.AtLevel(plainLevel) {
		existing, next = plain, typed
	}
	err = find(existing)
	if errors.Is(err, ErrUnknownCode) {
		return next, nil
	}
	return existing, err
}

// NewCode returns a random code that is easy to read aloud and to type. It may be in use.
func NewCode(random func([]byte)) string {
	// There are no vowels, which would form words, and no characters that resemble others.
	const alphabet, length = "CDFGHJKMNPQRTVWX234679", 6
	code := make([]byte, length)
	random(code)
	for i, b := range code {
		code[i] = alphabet[int(b)%len(alphabet)]
	}
	return string(code)
}
