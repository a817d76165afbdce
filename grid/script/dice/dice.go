// Package dice gives server code its random numbers, which are the same in each run of a step.
//
// A Source belongs to one VM or match, and is not safe for concurrent use.
package dice

import (
	cryptorand "crypto/rand"
	"math/rand/v2"
)

// Seeder has the seed of a step.
type Seeder interface{ Seed() [32]byte }

// Source is a rand.Source and an io.Reader. Its numbers are unpredictable without the seed. The
// zero value is ready to use, and does not repeat them.
type Source struct {
	step   Seeder
	seeded *rand.ChaCha8 // nil until the step draws a number, which most do not
}

// Use draws the next numbers from a step's seed. With a nil step, they cannot be repeated.
func (s *Source) Use(step Seeder) { *s = Source{step: step} }

func (s *Source) ofStep() *rand.ChaCha8 {
	if s.seeded == nil {
		s.seeded = rand.NewChaCha8(s.step.Seed())
	}
	return s.seeded
}

// Uint64 implements rand.Source.
func (s *Source) Uint64() uint64 {
	if s.step == nil {
		return rand.Uint64()
	}
	return s.ofStep().Uint64()
}

// Read implements io.Reader. It never fails.
func (s *Source) Read(b []byte) (int, error) {
	if s.step == nil {
		return cryptorand.Read(b)
	}
	return s.ofStep().Read(b)
}

// Fixed is a Seeder for a seed that is known.
type Fixed [32]byte

// Seed implements Seeder.
func (f *Fixed) Seed() [32]byte { return *f }
