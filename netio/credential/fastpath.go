package credential

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/json"
	"hash"
	"strconv"
	"strings"
	"unicode/utf8"
	"uuid"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// claimSet is a set of JWT claims that can be decoded from JSON and validated.
type claimSet interface {
	jwt.Claims
	json.Unmarshaler
}

// signer is a reusable HMAC for one key. Setting one up costs more than signing a token.
type signer struct {
	mac   hash.Hash
	sum   [sha256.Size]byte
	token [1 << 10]byte // scratch space
}

// appendSignature appends a dot and the encoded signature to a token's header and claims.
func (s *signer) appendSignature(token []byte) []byte {
	s.mac.Reset()
	s.mac.Write(token)
	return base64.RawURLEncoding.AppendEncode(append(token, '.'), s.mac.Sum(s.sum[:0]))
}

// open returns the claims of a token as JSON, if its header is exactly the header of one of the
// keys and its signature is valid.
func (k Keys) open(token string) (payload string, ok bool) {
	end := max(0, strings.LastIndexByte(token, '.'))
	header, _, found := strings.Cut(token[:end], ".")
	for _, key := range k.current().list {
		if found && key.header == header && len(token) <= TokenBytesMax {
			return key.open(token, end)
		}
	}
	return "", false
}

// open implements Keys.open for a token whose claims end at the given offset.
func (k *signingKey) open(token string, end int) (payload string, ok bool) {
	s := k.signers.Get().(*signer)
	defer k.signers.Put(s)
	want := s.appendSignature(append(s.token[:0], token[:end]...))
	if subtle.ConstantTimeCompare([]byte(token[end:]), want[end:]) != 1 {
		return "", false
	}
	b, err := base64.RawURLEncoding.AppendDecode(want[end:end], want[len(k.header)+1:end])
	return string(b), err == nil
}

// readFast is the fast path for valid server-issued tokens. It checks the signature, and only then
// parses the claims. If readFast returns false, the caller uses package jwt to find the reason.
func (v *verifier) readFast(token string, c claimSet) bool {
	payload, ok := v.own.open(token)
	return ok && c.UnmarshalJSON([]byte(payload)) == nil && v.claims.Validate(c) == nil
}

// scanLogin parses the claims of a token that is valid at the given time, in Unix seconds. Every
// HTTP request carries one, so it expects the claims in the order in which Issue writes them. It
// returns false for anything else, including escapes, which loginClaims must then parse.
func scanLogin(payload string, now int64) (g Login, ok bool) {
	s := claimScanner{rest: strings.TrimRight(payload, " ")} // see pad
	issued := s.number(`{"iat":`)
	g.Expires = s.number(`,"exp":`)
	g.ID, g.User = s.id(`,"tid":"`), s.id(`,"uid":"`)
	g.Username = strings.Clone(s.text(`,"usn":"`)) // sessions keep the name
	if rest, found := strings.CutPrefix(s.rest, `,"vrs":`); found {
		end := strings.IndexByte(rest, '}') + 1
		g.Vars, s.rest = make(map[string]string), rest[end:]
		s.require(jsonscan.Plain(rest[:end], func(name, value string) {
			s.require(value[0] == '"')
			g.Vars[name] = strings.Trim(value, `"`)
		}))
	}
	if s.rest != "}" {
		g.Version = uint64(s.number(`,"ver":`))
	}
	return g, !s.failed && s.rest == "}" && issued <= now && now < g.Expires
}

// claimScanner reads claims one by one. Each method takes the text that precedes the value.
type claimScanner struct {
	rest   string
	failed bool
}

func (s *claimScanner) require(ok bool) { s.failed = s.failed || !ok }

func (s *claimScanner) number(prefix string) int64 {
	rest, found := strings.CutPrefix(s.rest, prefix)
	end := max(0, strings.IndexAny(rest, ",}"))
	n, err := strconv.ParseUint(rest[:end], 10, 64)
	s.require(found && err == nil && n <= dateMax && rest[0] != '0')
	s.rest = rest[end:]
	return int64(n)
}

func (s *claimScanner) text(prefix string) (text string) {
	rest, found := strings.CutPrefix(s.rest, prefix)
	text, s.rest, _ = strings.Cut(rest, `"`)
	s.require(found && !strings.Contains(text, `\`) && utf8.ValidString(text))
	return text
}

func (s *claimScanner) id(prefix string) grid.ID {
	const canonicalBytes = 36
	text := s.text(prefix)
	id, err := uuid.Parse(text)
	s.require(err == nil && len(text) == canonicalBytes && !strings.ContainsAny(text, "ABCDEF"))
	return grid.ID(id)
}
