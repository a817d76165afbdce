package slot

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// lastingLevel is the feature level from which a slot has a request table for each grid.Life.
// A table expires in order of use, which needs one lifetime for all its rows.
const lastingLevel = 8

var errLastingFull = &fault.Error{Code: fault.ResourceExhausted, Retry: time.Minute,
	Message: "this board, room or player has had too many idempotency keys in the last seven " +
		"days; nothing was changed: retry later, or stripe the board"}

// tableOf returns the table that deduplicates a request.
func (s *Slot) tableOf(id *grid.RequestID, level uint64) *requests {
	if id.Life == grid.Brief || level < lastingLevel {
		return &s.requests
	}
	// The first attempt may have arrived before the level rose.
	if _, found := s.requests.index[id.Client]; found {
		return &s.requests
	}
	if s.requests.evicted.highest(&id.Client) > 0 {
		return &s.requests
	}
	if id.Life == grid.OfStep {
		return &s.steps
	}
	return &s.lasting
}

// life returns how long the table keeps a client after its last use, in microseconds. For a
// step, that time begins when the step has ended.
func (t *requests) life() int64 {
	if t.holds == grid.Lasting {
		return grid.LastingTime.Microseconds()
	}
	return RowLife
}

// errFull returns the error for a new client that does not fit.
func (t *requests) errFull() error {
	switch t.holds {
	case grid.Lasting:
		return errLastingFull
	case grid.OfStep:
		return errStepsFull
	}
	return errRowsFull
}
