package steplog

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
)

// Past is a node's knowledge of the latest rollback, and its way to the log. A nil Past knows of no
// rollback, and logs nothing.
type Past struct {
	Database record.Store // nil without one
	Clock    clock.Clock
	// At is when the cluster went back, and To is where to, in Unix µs. Both are 0 if it never has.
	At, To int64
	// Holds means that restored work waits for an operator, whatever its Story says.
	Holds bool
}

// These are the failures of restored work that waits for an operator.
const (
	Held = "it was restored from an earlier state, and may have run since: retry it to let it run"
	// Begun is followed by the payments so far.
	Begun = "it was restored from an earlier state, and has written since, which a retry may " +
		"repeat. Its payments so far: "
)

// Owner returns the value of grid.RequestID.Owner for an owner's writes.
func (p *Past) Owner(id grid.ID) grid.ID {
	if p == nil || p.Database == nil {
		return grid.ID{}
	}
	return id
}

// Precedes reports whether a time in Unix µs is before the rollback.
func (p *Past) Precedes(at int64) bool { return p != nil && at < p.At }

// IsRemembered reports whether the database may still have rows from before the rollback.
func (p *Past) IsRemembered() bool {
	return p != nil && p.Database != nil && p.Clock.Micros()-p.At < Memory.Microseconds()
}

// StoryOf returns what an owner had done before the rollback.
func (p *Past) StoryOf(ctx context.Context, owner grid.ID) (Story, error) {
	return p.StoryOfTask(ctx, owner, grid.ID{}, 0)
}

// StoryOfTask is like StoryOf for one task, which cannot have run before a time in Unix µs.
func (p *Past) StoryOfTask(ctx context.Context, match, task grid.ID, from int64) (Story, error) {
	s := Story{task: task}
	if !p.IsRemembered() {
		return s, nil
	}
	err := s.read(ctx, p.Database, match, from, p.At)
	return s, err
}

// endTimeout is short, because an owner without an end only waits for an operator after a rollback,
// instead of being skipped.
const endTimeout = time.Second

// NoteEnd logs the end of an owner or a task, if the database answers soon.
func (p *Past) NoteEnd(ctx context.Context, e Entry) {
	if p == nil || p.Database == nil {
		return
	}
	ctx, cancel := clock.WithTimeout(context.WithoutCancel(ctx), p.Clock, endTimeout)
	defer cancel()
	e.IsEnd = true
	e.At = p.Clock.Micros() + 1 // or it could take the key of the last write
	_ = p.Database.Update(ctx, func(tx record.Tx) error { return Put(tx, &e) })
}
