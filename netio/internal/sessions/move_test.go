package sessions

import (
	"testing"
	"time"
)

func TestMovesArePaced(t *testing.T) {
	const seconds = 10
	var p movePace
	moves := 0
	for now := time.Hour; now < time.Hour+seconds*time.Second; now += 100 * time.Millisecond {
		for p.allow(now) {
			moves++
		}
	}
	if least := seconds * MovesPerSecondMax; moves < least || moves > least+MovesPerSecondMax/5 {
		t.Errorf("%d moves in %d seconds", moves, seconds)
	}
}
