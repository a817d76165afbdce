package credential

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// encode returns the claims as JSON, in buf if they fit. No encoding suits all of Nakama's SDKs:
//
//   - .NET and Unity read UTF-8, but do not decode JSON escapes.
//   - Defold and nakama-js 2.8 drop "-" and "_" from the base64 before they decode it.
//   - nakama-js 2.8 also reads the bytes as Latin-1, so it needs ASCII.
//   - Swift decodes only whole groups of four base64 characters.
func (g *Login) encode(buf []byte, now, until time.Time) []byte {
	b := strconv.AppendInt(append(buf, `{"iat":`...), now.Unix(), 10)
	b = strconv.AppendInt(append(b, `,"exp":`...), until.Unix(), 10)
	b = append(append(b, `,"tid":"`...), g.ID.String()...)
	b = append(append(b, `","uid":"`...), g.User.String()...)
	if b = append(b, `","usn":`...); plain(g.Username) {
		b = append(append(append(b, '"'), g.Username...), '"')
	} else {
		b = appendJSON(b, g.Username)
	}
	if len(g.Vars) > 0 {
		b = appendJSON(append(b, `,"vrs":`...), g.Vars)
	}
	if g.Version != 0 {
		b = strconv.AppendUint(append(b, `,"ver":`...), g.Version, 10)
	}
	if len(g.ProviderVars) > 0 {
		b = appendJSON(append(b, `,"pvr":`...), g.ProviderVars)
	} else if g.ProviderVars != nil && len(g.Vars) > 0 {
		b = append(b, `,"pvr":[]`...)
	}
	payload := append(b, '}')
	switch {
	case !slices.ContainsFunc(payload, func(c byte) bool { return risky(rune(c)) }):
		return pad(payload)
	case g.ASCII:
		return pad(escapeRisky(payload))
	}
	return pad(alignStrings(payload))
}

// pad appends spaces up to a multiple of three bytes, whose base64 encoding needs no "=".
func pad(payload []byte) []byte {
	for len(payload)%3 != 0 {
		payload = append(payload, ' ')
	}
	return payload
}

// appendJSON appends a value as JSON, without escaping HTML.
func appendJSON(b []byte, v any) []byte {
	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	_ = e.Encode(v) // encoding strings cannot fail
	return append(b, bytes.TrimSpace(out.Bytes())...)
}

// risky reports whether encoding r in base64url can produce "-" or "_", which some SDKs drop.
func risky(r rune) bool { return r >= '~' || r == '>' || r == '?' }

func escapeRisky(payload []byte) (out []byte) {
	for _, r := range string(payload) {
		if !risky(r) {
			out = append(out, byte(r))
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			out = fmt.Appendf(out, `\u%04x`, unit)
		}
	}
	return out
}

// alignStrings tries to keep "-" and "_" out of the payload's base64 encoding. The encoding of a
// string depends on its offset modulo 3, so alignStrings inserts up to two spaces where that helps.
// The spaces go before the member's name, so that simple parsers still find "name":"value".
func alignStrings(payload []byte) (out []byte) {
	for {
		start := bytes.IndexByte(payload, '"')
		if start < 0 {
			return append(out, payload...)
		}
		out, payload = append(out, payload[:start]...), payload[start:]
		_, rest := jsonscan.Next(payload)
		if bytes.HasPrefix(rest, []byte(`:"`)) {
			_, rest = jsonscan.Next(rest)
		}
		member := payload[:len(payload)-len(rest)]
		for spaces := range 3 {
			shifted := append([]byte("  "[:(len(out)+spaces)%3]), member...)
			if !strings.ContainsAny(base64.RawURLEncoding.EncodeToString(shifted), "-_") {
				out = append(out, "  "[:spaces]...)
				break
			}
		}
		out, payload = append(out, member...), rest
	}
}
