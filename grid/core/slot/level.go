package slot

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/pack"
)

// The since map holds the feature level that introduced each command. The variable newest is the
// highest level that any command or feature needs.
var since, newest = func() (at map[grid.Kind]uint64, newest uint64) {
	at = make(map[grid.Kind]uint64)
	for _, op := range Commands() {
		if op.Write && op.Since > 0 {
			at[op.Kind] = op.Since
			newest = max(newest, op.Since)
		}
	}
	for i := range features.All {
		newest = max(newest, features.All[i].Since)
	}
	return at, newest
}()

// untilFinalised makes an operation of an unreleased level explain why it is not available yet.
// The slot would refuse it too, but only with the last release's error for an unknown command.
func untilFinalised(s *grid.Services, op grid.Op) grid.Op {
	if op.Prepare == nil || op.Since == 0 || grid.FeatureLevels[op.Since-1].Released != "" {
		return op
	}
	return op.PreparedBy(func(
		c *grid.Caller, in *pack.Cursor, n int, out []byte,
	) (key, body []byte, err error) {
		if err := s.RequireLevel(op.Since, op.Name); err != nil {
			return nil, out, err
		}
		return op.Prepare(c, in, n, out)
	})
}

// refuse returns an error if the command does not exist at the given feature level. It must behave
// like a replica that runs an older release: it creates no state, and it returns the same error
// text, because replicas may store that text.
//
// Outbox messages skip this check. If another slot could send the message, the cluster has reached
// the required level, even if this slot has not seen the change yet.
func (s *Slot) refuse(level uint64, kind grid.Kind) error {
	at := places[kind>>8]
	switch {
	case at == 0:
		return nil // no feature handles this kind, so dispatch rejects it at every level
	case level < features.All[at-1].Since:
		return unknownKind(kind)
	case level >= since[kind]:
		return nil
	case s.outbox.full() && !kind.Internal():
		return errOutboxFull
	}
	return grid.NoCommand(features.All[at-1].Lacks, kind)
}
