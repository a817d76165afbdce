package credential

import (
	"fmt"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// Matches issues and verifies match tokens, which let players join the match that the matchmaker
// found for them.
type Matches struct {
	keys     Keys
	verifier *verifier
}

// NewMatches returns a Matches that signs with keys derived from k.
func NewMatches(k Keys, now func() time.Time) *Matches {
	m := &Matches{keys: k.derive("match")}
	m.verifier = m.keys.verifier("match token", "repeat matchmaking", now)
	return m
}

// Issue returns a token for joining the given match.
func (m *Matches) Issue(match grid.ID, until time.Time) (string, error) {
	return m.keys.sign(&matchClaims{
		ExpiresAt: jwt.NewNumericDate(until), Match: match.String()})
}

// Match returns the id of the match that a token is for.
func (m *Matches) Match(token string) (grid.ID, error) {
	c := new(matchClaims)
	if _, err := m.verifier.read(token, c, &c.claims); err != nil {
		return grid.ID{}, err
	}
	id, err := grid.ParseID(c.Match)
	if err != nil {
		return grid.ID{}, refused("the match token names no match (mid): repeat matchmaking")
	}
	return id, nil
}

// matchClaims are the claims of a match's tokens.
type matchClaims struct {
	claims
	Match string `json:"mid"`
}

// UnmarshalJSON reads the claims of a token whose signature is not yet checked.
func (c *matchClaims) UnmarshalJSON(b []byte) error {
	return members(b, func(name string, value []byte) (err error) {
		if name != "mid" {
			return c.read(name, value)
		}
		if c.Match, err = jsonscan.Text(value); err != nil {
			return fmt.Errorf("the claim %s: %w", name, err)
		}
		return nil
	})
}
