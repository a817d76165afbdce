package credential

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// TokenBytesMax is the longest token. It leaves room for other headers in a WebSocket upgrade. A
// hello of the binary protocol has a lower limit.
const TokenBytesMax = 6 << 10

// MembersMax is how many claims, and how many header fields, a token may have.
const MembersMax = 256

var errNoObject = errors.New("not a JSON object")

// members calls f for each member of a JSON object that encoding/json has already validated.
// Duplicate member names are an error, even if they are escaped differently.
func members(b []byte, f func(name string, value []byte) error) error {
	if !utf8.Valid(b) { // encoding/json would replace invalid bytes, merging distinct names
		return errors.New("not UTF-8")
	}
	rest, ok := bytes.CutPrefix(bytes.TrimSpace(b), []byte("{"))
	if !ok {
		return errNoObject
	}
	var room [16]string
	seen := room[:0]
	for mark := ""; !bytes.HasPrefix(bytes.TrimSpace(rest), []byte("}")); mark = "," {
		key, after := tokenAfter(mark, rest)
		value, after := tokenAfter(":", after)
		if key == nil || key[0] != '"' || value == nil {
			return errNoObject
		}
		name, err := jsonscan.Text(key)
		switch {
		case err != nil:
			return err
		case slices.Contains(seen, name):
			return fmt.Errorf("%.32q appears twice", name)
		case len(seen) == MembersMax:
			return fmt.Errorf("more than %d members", MembersMax)
		}
		if err := f(name, value); err != nil {
			return err
		}
		seen, rest = append(seen, name), after
	}
	return nil
}

// tokenAfter returns the next key or value, or nil unless exactly the given separator precedes it.
func tokenAfter(mark string, b []byte) (token, rest []byte) {
	token, rest = jsonscan.Next(b)
	if string(bytes.TrimSpace(b[:len(b)-len(rest)-len(token)])) != mark {
		return nil, nil
	}
	return token, rest
}
