// Package limit defines the resource limits of a script call, which each language's sandbox
// enforces.
//
// # Invariants
//
//	I1  Only a call's own time counts against its time limit: the time that it computes, and the
//	    time that its operations take. Waiting for a turn on the CPU, for a lock or for a place in
//	    a budget does not count (timer.go).
//	I2  A call is over budget only if it exceeds its instruction or memory limit, or times out
//	    after computing for half of its time limit. Other calls cannot make it so.
//	I3  A call that has had an effect, or that nobody can retry, keeps waiting for its turn for
//	    queuedMax. A match has no such queue.
package limit

import (
	"errors"
	"time"
)

// Limits holds the resource limits of one script call.
type Limits struct {
	Time time.Duration // wall-clock time, without the time in queues; see Timer
	// Reserve is the end of Time, in which blocking functions fail. The script can catch that error
	// before its time is up.
	Reserve time.Duration
	Steps   int // maximum number of VM instructions
	Bytes   int // how much the script's reachable memory may grow
	// Slow limits the call's share of the CPU after its first few thousand instructions. It does
	// not apply while the call is writing to objects shared with other calls.
	Slow bool
	// Quick is how many instructions the call may run before it must share the CPU in turns with
	// other long-running calls. The minimum is 100,000.
	Quick int
	// Retryable means that a client can retry the call. If its first turn on the CPU does not come
	// soon and its request has had no effect, it ends with ErrBusy.
	Retryable bool
}

// StringLength returns the length of the longest string that a script may build. It grows with the
// memory limit, because a call holds several copies while it builds one.
func (l Limits) StringLength() int { return min(max(l.Bytes/4, 8<<20), StringLengthMax) }

// StringLengthMax is the highest result of Limits.StringLength.
const StringLengthMax = 16 << 20

// ErrBusy stops a call that has waited too long behind other calls of its function.
var ErrBusy = errors.New("the server is overloaded: the script got no turn on the CPU")

// The errors of scripts that go beyond a limit.
var (
	ErrTime   = errors.New("the script took too long")
	ErrSteps  = errors.New("the script executed too many instructions (script_instructions_max)")
	ErrMemory = errors.New("the script uses too much memory (script_memory_max)")
)
