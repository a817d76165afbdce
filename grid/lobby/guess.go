package lobby

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/fault"
)

// A code is all that protects a private match, so each node limits how often a player may try one
// in vain. The limit covers all operations that take a code.

// GuessBurstMax is how many wrong codes a player may try at once, and then one each guessInterval.
const GuessBurstMax = 30

const guessInterval = 2 * time.Second

// Guesses implements grid.Guesses.
type Guesses struct {
	buckets rate.Buckets
	limit   rate.Limit
}

// NewGuesses returns the counters of one node.
func NewGuesses() *Guesses { return &Guesses{limit: rate.Every(guessInterval, GuessBurstMax, "")} }

var errGuesses = fault.Define(fault.ResourceExhausted, "match.too_many_codes",
	"the player has tried too many codes: wait a few seconds")

// Take implements grid.Guesses.
func (g *Guesses) Take(user grid.ID, now int64) error {
	err := g.buckets.Take(rate.Key(user), &g.limit, now*int64(time.Microsecond))
	if err == nil {
		return nil
	}
	refusal := *errGuesses
	refusal.Retry = fault.Of(err).Retry
	return &refusal
}

// Refund implements grid.Guesses.
func (g *Guesses) Refund(user grid.ID) { g.buckets.Refund(rate.Key(user), &g.limit) }

func countsGuesses(s *grid.Services, c *grid.Caller) bool {
	return !c.Server && s.Guesses != nil && s.Clock != nil
}

// ChargeGuess counts a request as a wrong guess, or refuses it if the caller has made too many.
func ChargeGuess(s *grid.Services, c *grid.Caller) error {
	if !countsGuesses(s, c) {
		return nil
	}
	return s.Guesses.Take(c.User, s.Clock.Micros())
}

// Guess runs a request that names a code, and counts it if its error shows that the code is unused.
// Over the limit it refuses right codes too, or the refusal would show that a code is wrong.
func Guess(s *grid.Services, c *grid.Caller, try func() error) error {
	err := ChargeGuess(s, c)
	if err != nil {
		return err
	}
	err = try()
	// The limit on new matches also refuses only unused codes.
	isMiss := fault.CodeOf(err) == fault.NotFound || fault.CodeOf(err) == fault.ResourceExhausted
	if !isMiss && countsGuesses(s, c) {
		s.Guesses.Refund(c.User)
	}
	return err
}
