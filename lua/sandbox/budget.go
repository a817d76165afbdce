package sandbox

import (
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/grid/script/limit"
)

// Limits holds the resource limits of one Lua call.
type Limits = limit.Limits

// The errors of scripts that go beyond a limit.
var (
	ErrTime   = limit.ErrTime
	ErrSteps  = limit.ErrSteps
	ErrMemory = limit.ErrMemory
)

// budget tracks a call's remaining limits. It implements context.Context, because gopher-lua calls
// the context's Done method before each instruction, which lets the budget count instructions and
// stop the script. Go code that needs an ordinary context uses State.CallContext.
type budget struct {
	state  *State
	limits Limits
	timer  limit.Timer
	steps  int // instructions until the limits are next checked
	spare  int // instructions left in the budget after that check
	work   int // instructions since the last wait, plus a charge for elapsed time
	// pauseBy is positive if the call has been asked to yield to other calls. It counts down the
	// instructions until the yield is forced. Normally the call yields sooner, at the end of a loop
	// iteration, so that a statement like "n = n + 1" is not split.
	pauseBy int
	millis  uint32 // the millisecond clock's value at the last check
	waited  bool   // the call has waited since the last check
	greedy  bool   // the call requested an oversized string or too many values
	err     error
	seeded  *rand.PCG // nil until the call uses math.randomseed

	// Go counts allocations only per process, so the next two fields overestimate what this script
	// has allocated.
	mark   uint64 // bytes that the process had allocated at the last check
	room   int    // bytes to allow before the script's memory is measured again
	before int    // reachable bytes before the call
}

// over is a closed channel, which Done returns to stop a script.
var over = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// Done is called by gopher-lua before each instruction. It returns nil while the call may continue.
func (b *budget) Done() <-chan struct{} {
	s := b.state
	if b.steps--; b.steps >= 0 && b.pauseBy == 0 && b.millis == s.host.cpu.Millis() {
		return nil
	}
	b.check()
	if b.err == nil && b.pauseBy > 0 && instructionOf(frameOf(s.G.CurrentThread)).Loops() {
		s.pause()
	}
	if b.err != nil {
		return over
	}
	return nil
}

// check enforces the limits if limit.SliceSteps instructions have run or a millisecond has passed
// since the last check.
func (b *budget) check() {
	if b.steps < 0 || b.millis != b.state.host.cpu.Millis() {
		b.look()
	}
}

// stop aborts the Lua call with err. Every further instruction raises err again.
func (b *budget) stop(err error) { b.err, b.steps = err, -1 }

func (b *budget) Err() error        { return b.err }
func (b *budget) Value(key any) any { return b.timer.Value(key) }

// Deadline reports none, because time in a queue moves the call's deadline.
func (b *budget) Deadline() (time.Time, bool) { return time.Time{}, false }

// look stops the call if it was cancelled or has exceeded its instruction, time or memory limit.
func (b *budget) look() {
	if b.err != nil {
		b.steps = -1
		return
	}
	left := b.spare + b.steps
	used := limit.SliceSteps - b.steps
	if b.work += used; b.steps >= 0 && !b.waited {
		b.work += limit.TickSteps
	}
	b.steps = min(left, limit.SliceSteps)
	b.spare = left - b.steps
	b.pace(used)
	switch err := b.timer.Check(); {
	case b.err != nil: // the call got no turn
	case left < 0:
		b.stop(ErrSteps)
	case err != nil:
		b.stop(err)
	default:
		b.waited = false
		b.count()
		b.weigh()
	}
	b.millis = b.state.host.cpu.Millis()
}

// pace makes a long-running Lua call yield to other calls regularly. The used argument is the
// number of instructions since the limits were last checked.
func (b *budget) pace(used int) {
	// Allow extra instructions before forcing a yield if the call writes shared objects. The call
	// may be in the middle of a change such as table.sort. The allowance is in instructions rather
	// than time, so that it does not run out sooner on a busy machine.
	writing, grace := b.state.writing(), 1_000_000
	if !writing {
		used, grace = limit.SliceSteps, 4*limit.SliceSteps
	}
	switch {
	case b.pauseBy > used:
		b.pauseBy -= used
	case b.pauseBy > 0:
		b.state.pause()
	case b.work > max(limit.QuickSteps, b.limits.Quick), b.limits.Slow && !writing:
		b.pauseBy = grace
	}
}

// count deducts the process's recent allocations from b.room, the number of bytes that may be
// allocated before the script's memory must be measured again.
func (b *budget) count() {
	now := limit.Allocated()
	if b.mark == 0 { // start counting at the first check; little can be allocated before it
		b.mark, b.room = now, b.limits.Bytes/4
	}
	b.room -= int(now - b.mark)
	b.mark = now
}

// weigh stops the script if its reachable memory exceeds the limit. It measures only after the
// process has allocated enough that the script could be over the limit. During a long measurement
// it lets other calls run.
func (b *budget) weigh() {
	if b.room > 0 {
		return
	}
	most := b.before + b.limits.Bytes
	left := most - b.state.weight(most, func() (goOn bool) {
		if !b.state.writing() {
			b.pace(limit.SliceSteps)
		}
		return b.err == nil && b.timer.Used() < b.limits.Time
	})
	if left < 0 {
		b.stop(ErrMemory)
	}
	b.count()
	b.room = max(left, b.limits.Bytes/8)
}

// spend charges work done in Go to the script's instruction budget. It raises a Lua error if the
// script has exceeded any limit.
func (b *budget) spend(steps int) {
	b.steps -= steps
	if b.check(); b.err != nil {
		b.state.G.CurrentThread.RaiseError("%s", b.err)
	}
}
