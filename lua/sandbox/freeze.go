package sandbox

import (
	"math/rand/v2"
	"time"
)

// frozen holds the surroundings of a call that must be repeatable.
type frozen struct {
	now    time.Time
	random *rand.ChaCha8
}

// Freeze stops the clock and seeds math.random, until Thaw.
func (s *State) Freeze(now time.Time, seed [32]byte) {
	s.frozen = &frozen{now, rand.NewChaCha8(seed)}
}

// Thaw undoes Freeze.
func (s *State) Thaw() { s.frozen = nil }

func (s *State) now() time.Time {
	if s.frozen != nil {
		return s.frozen.now
	}
	return s.host.now()
}

// randomSource returns the source of math.random. The script's own seed comes first.
func (s *State) randomSource() rand.Source {
	if d := &s.budget.dice; d.seeded != nil || s.frozen == nil {
		return d
	}
	return s.frozen.random
}
