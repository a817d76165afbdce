// Package limit defines the resource limits of a script call, which each language's sandbox
// enforces.
package limit

import (
	"errors"
	"time"
)

// Limits holds the resource limits of one script call.
type Limits struct {
	Time  time.Duration // wall-clock time, including waits
	Steps int           // maximum number of VM instructions
	Bytes int           // how much the script's reachable memory may grow
	// Slow limits the call's share of the CPU after its first few thousand instructions. It does
	// not apply while the call is writing to objects shared with other calls.
	Slow bool
	// Quick is how many instructions the call may run before it must share the CPU in turns with
	// other long-running calls. The minimum is 100,000.
	Quick int
}

// StringLength returns the length of the longest string that a script may build. It grows with the
// memory limit, because a call holds several copies while it builds one.
func (l Limits) StringLength() int { return min(max(l.Bytes/4, 8<<20), StringLengthMax) }

// StringLengthMax is the highest result of Limits.StringLength.
const StringLengthMax = 16 << 20

// The errors of scripts that go beyond a limit.
var (
	ErrTime   = errors.New("the script took too long")
	ErrSteps  = errors.New("the script executed too many instructions (script_instructions_max)")
	ErrMemory = errors.New("the script uses too much memory (script_memory_max)")
)
