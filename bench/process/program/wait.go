package program

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// Patience is how long a test waits for an expected event before it fails.
const Patience = 2 * time.Minute

// Must fails the test immediately if any error is not nil.
func Must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// Eventually polls until the condition is true. It fails the test after Patience.
func Eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	end := time.Now().Add(Patience)
	pause := 10 * time.Millisecond
	for !holds() {
		if time.Now().After(end) {
			t.Fatalf("timed out after %v waiting until %s", Patience, what)
		}
		time.Sleep(pause)
		// Polls would otherwise take the CPU from the servers that the test is waiting for.
		pause = min(pause+pause/8, 100*time.Millisecond)
	}
}

// FreeAddr returns a free loopback address that stays reserved until the test ends, even across
// server restarts.
func FreeAddr(t testing.TB) string { return fmt.Sprintf("127.0.0.1:%d", FreePorts(t, 0)) }

// FreePorts returns a base port for which the ports at the given offsets are free, and reserves
// them until the test ends.
func FreePorts(t testing.TB, offsets ...int) int {
	t.Helper()
	port, release, err := process.ReservePorts(offsets...)
	Must(t, err)
	t.Cleanup(release)
	return port
}
