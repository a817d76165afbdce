package job

import (
	"context"
	"slices"
	"strings"
	"time"
)

// Step gives a function the same surroundings each time that it runs.
type Step struct {
	Now      time.Time // when it first started
	Seed     [32]byte  // for its random numbers
	Failures int       // how many earlier attempts have failed
}

type stepKey struct{}

// WithStep returns a context for Runner.Run, in which StepOf returns s.
func WithStep(ctx context.Context, s *Step) context.Context {
	return context.WithValue(ctx, stepKey{}, s)
}

// StepOf returns the Step that runs in ctx, or nil. A job has none below feature level 8.
func StepOf(ctx context.Context) *Step {
	if !Recorded(ctx) {
		return nil
	}
	s, _ := ctx.Value(stepKey{}).(*Step)
	return s
}

// PauseAfter returns the pause after a step's nth failure, for n below AttemptsMax. It doubles each
// time, so the attempts span 31 seconds. Longer pauses would outlast a longer outage of the game's
// own services, but an operator would learn of a bug later.
func PauseAfter(failures int) time.Duration { return time.Second << (failures - 1) }

// FailureText returns the text of an error, short enough to store with its step.
func FailureText(err error) string {
	text := err.Error()
	return strings.ToValidUTF8(text[:min(len(text), failureBytes)], "")
}

// HasEffects reports whether the entries of a Journal have a write that must not be repeated.
func HasEffects(history []byte) bool {
	entries, _ := readEntries(history)
	isEffect := func(e entry) bool { return e.what == entryWrite || e.what == entryEffect }
	return slices.ContainsFunc(entries, isEffect)
}
