package credential

import (
	"crypto/sha256"
	"crypto/subtle"
	"strings"
	"sync/atomic"
	"unicode"
)

// Accepted is a set of valid secrets, such as server keys, API keys or admin tokens. A caller may
// present any of them. The set holds several secrets during a key rotation. The zero value accepts
// nothing.
type Accepted struct {
	hashes atomic.Pointer[[][sha256.Size]byte]
}

// Set replaces the accepted secrets. The argument has one secret per line.
func (a *Accepted) Set(secrets string) {
	var hashes [][sha256.Size]byte
	for line := range strings.Lines(secrets) {
		if line = trimBlanks(line); line != "" {
			hashes = append(hashes, sha256.Sum256([]byte(line)))
		}
	}
	a.hashes.Store(&hashes)
}

// Has reports whether the presented text is one of the secrets, comparing in constant time. Callers
// often send a whole key file, so Has ignores surrounding whitespace and any further keys after the
// first line.
func (a *Accepted) Has(presented string) bool {
	first, rest, multiline := strings.Cut(trimBlanks(presented), "\n")
	first = trimBlanks(first)
	// Also try joining the lines, because "xxd -p" wraps a single long key over two lines.
	return a.has(first) || multiline && a.has(first+rest)
}

func (a *Accepted) has(secret string) bool {
	hashes := a.hashes.Load()
	if hashes == nil {
		return false
	}
	got, found := sha256.Sum256([]byte(secret)), 0
	for _, want := range *hashes {
		found |= subtle.ConstantTimeCompare(got[:], want[:])
	}
	return found == 1
}

// trimBlanks removes white space, byte-order marks and zero-width characters around a text.
func trimBlanks(text string) string {
	return strings.TrimFunc(text, func(r rune) bool {
		return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r)
	})
}
