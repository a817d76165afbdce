package authoritative

import (
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// A plain match cannot afford to save its state before each tick, and learns only in the middle of
// a callback that it writes. It therefore lists its steps since the latest saved state. That state
// and the list stand for the state before the next step, because a new handler can replay them.
//
// No listed step has written, and all of them have seen the roster that the next one sees. Where
// that would not hold, as at each join, the state is saved and the list starts again.

// These limit the time of a replay and the size of a checkpoint.
const (
	earlierStepsMax = 1024
	earlierBytesMax = 2 << 20
)

// earlierSteps lists the steps since the handler's latest saved state.
type earlierSteps struct {
	encoded []byte // for each one its tick, the step and its history
	count   int
	version uint64 // of the roster that they have seen
	// isOpen means that the list has all that the handler has done, and may take another step.
	isOpen      bool
	isReplaying bool
}

// keptBytesMax is the largest buffer that an idle match keeps for its next list.
const keptBytesMax = 4 << 10

// reset starts the list for a state that has just been saved.
func (e *earlierSteps) reset() {
	const mostlyUnused = 4
	if cap(e.encoded) > max(keptBytesMax, mostlyUnused*len(e.encoded)) {
		e.encoded = nil
	}
	*e = earlierSteps{encoded: e.encoded[:0], isOpen: true}
}

// close makes the next step begin with a newly saved state.
func (e *earlierSteps) close() { e.isOpen = false }

func (e *earlierSteps) canContinue(r *roster.Roster) bool {
	hasRoom := e.count < earlierStepsMax && len(e.encoded) < earlierBytesMax
	hasSameRoster := e.count == 0 || e.version == r.Version()
	return e.isOpen && hasRoom && hasSameRoster
}

// add lists a finished step, given the roster's version at its start.
func (e *earlierSteps) add(s *step, tick int64, version uint64) {
	if !e.isOpen {
		return
	}
	e.encoded = pack.AppendInt(e.encoded, tick)
	e.encoded = s.append(e.encoded)
	e.encoded = pack.AppendBytes(e.encoded, s.history)
	e.count++
	e.version = version
}

const beRepeatable = "let callbacks depend only on the state, nk and their arguments"

var errDiverged = fault.New(fault.OutOfRange, "a repeated callback cannot write, because it did "+
	"not do so the first time")

// catchUp takes a restored handler to the state before the current step.
func (x *steps) catchUp() error {
	if !x.isRepeating || len(x.earlier.encoded) == 0 {
		return nil
	}
	err := x.replayEarlier()
	if err == nil {
		return nil
	}
	// The step may have paid, so it must run even if the match has to go back by a second.
	x.l.log().Error("a match's callbacks behave differently when they are repeated; "+beRepeatable,
		"error", err)
	x.earlier.encoded = nil
	if x.before != nil {
		x.before.earlier = nil
	}
	return x.reload()
}

func (x *steps) replayEarlier() error {
	current := x.current
	x.earlier.isReplaying = true
	defer func() {
		x.earlier.isReplaying = false
		x.current = current
	}()
	for in := pack.NewCursor(x.earlier.encoded); len(in.Rest()) > 0; {
		tick := in.Int()
		s := new(step)
		err := s.decode(&in)
		s.history = in.Bytes()
		if err := errors.Join(err, in.Err()); err != nil {
			return fmt.Errorf("decode an earlier step: %w", err)
		}
		x.current = s
		if _, _, err := x.try(s, tick); err != nil {
			return err
		}
	}
	return nil
}
