package credential

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// claims holds the standard JWT claims. They are parsed by hand, because encoding/json accepts
// duplicate names and ignores their case. If a token had both "sub" and "Sub", Throng and another
// parser could then disagree about which user it names.
type claims struct {
	Issuer    string           `json:"iss,omitempty"`
	Audience  jwt.ClaimStrings `json:"aud,omitempty"`
	Subject   string           `json:"sub,omitempty"`
	Type      string           `json:"typ,omitempty"`
	ID        string           `json:"jti,omitempty"`
	IssuedAt  *jwt.NumericDate `json:"iat,omitempty"`
	NotBefore *jwt.NumericDate `json:"nbf,omitempty"`
	ExpiresAt *jwt.NumericDate `json:"exp,omitempty"`
}

var _ jwt.Claims = (*claims)(nil)

// These methods implement jwt.Claims.

func (c *claims) GetExpirationTime() (*jwt.NumericDate, error) { return c.ExpiresAt, nil }
func (c *claims) GetIssuedAt() (*jwt.NumericDate, error)       { return c.IssuedAt, nil }
func (c *claims) GetNotBefore() (*jwt.NumericDate, error)      { return c.NotBefore, nil }
func (c *claims) GetIssuer() (string, error)                   { return c.Issuer, nil }
func (c *claims) GetSubject() (string, error)                  { return c.Subject, nil }
func (c *claims) GetAudience() (jwt.ClaimStrings, error)       { return c.Audience, nil }

// UnmarshalJSON reads the claims of a token whose signature is not yet checked.
func (c *claims) UnmarshalJSON(b []byte) error { return members(b, c.read) }

// read decodes one standard claim into c. It ignores claims with other names.
func (c *claims) read(name string, value []byte) (err error) {
	switch name {
	case "iss":
		c.Issuer, err = jsonscan.Text(value)
	case "aud":
		err = json.Unmarshal(value, &c.Audience)
	case "sub":
		c.Subject, err = jsonscan.Text(value)
	case "typ":
		c.Type, err = jsonscan.Text(value)
	case "jti":
		c.ID, err = jsonscan.Text(value)
	case "iat":
		c.IssuedAt, err = readDate(value)
	case "nbf":
		c.NotBefore, err = readDate(value)
	case "exp":
		c.ExpiresAt, err = readDate(value)
	}
	if err != nil {
		return fmt.Errorf("the claim %s: %w", name, err)
	}
	return nil
}

// dateMax is the latest date accepted in a claim: the end of year 9999, in Unix seconds. Package
// jwt has no range check, so an overflow would yield an arbitrary date.
const dateMax = 253_402_300_799

// readDate parses Unix seconds. It returns nil for null.
func readDate(b []byte) (*jwt.NumericDate, error) {
	if string(b) == "null" {
		return nil, nil
	}
	seconds, err := strconv.ParseFloat(string(b), 64)
	if err != nil || seconds < 0 || seconds > dateMax {
		return nil, errors.New("want seconds since 1970")
	}
	return jwt.NewNumericDate(time.Unix(int64(seconds), 0)), nil
}

// checkHeader rejects a JWT header that has duplicate field names or lists critical extensions
// ("crit"). Package jwt checks neither.
func checkHeader(t *jwt.Token, p *jwt.Parser) error {
	first, _, _ := strings.Cut(t.Raw, ".")
	b, err := p.DecodeSegment(first)
	if err != nil {
		return err
	}
	return members(b, func(name string, _ []byte) error {
		if name == "crit" {
			return errors.New("its header lists critical extensions, which are not supported")
		}
		return nil
	})
}
