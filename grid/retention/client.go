package retention

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
)

// Client reads and changes the rules. It is safe for concurrent use. Times are in Unix
// microseconds.
type Client struct {
	Calls grid.Calls
	// Restore identifies the latest restore or forced recovery of the node's cluster, and is 0 if
	// there was none. It is only tested for equality, because the clock may have been wrong.
	Restore int64
}

// Get returns the stored state.
func (c Client) Get(ctx context.Context) (State, error) {
	s, err := call.Reply[State](c.Calls.Query(ctx, home(), kindGet, pack.AppendArray(nil, 0)))
	s.unrecorded = c.Restore != 0 && c.Restore != s.restore
	return s, err
}

// Set replaces the rules and ends a pause. It also confirms that now is the true time.
func (c Client) Set(ctx context.Context, r Rules, now int64) error {
	// Otherwise a worker that is slower than the operator would pause the confirmed rules.
	if _, err := c.getRecorded(ctx, now); err != nil {
		return err
	}
	_, err := c.Calls.Command(ctx, home(), kindSet, appendSetCommand(nil, setCommand{r, now}))
	return err
}

// Remedy tells an operator how to end the pause of a state.
func (c Client) Remedy(s *State) string {
	const confirm = "run 'throng admin retention set', which shows a preview"
	if s.Restored() {
		return "check the rules, and " + confirm
	}
	return "check the clocks, and " + confirm
}

// Cause explains the pause of a state.
func (s *State) Cause() string {
	if s.Restored() {
		return "the data was restored to an earlier time"
	}
	return "the clock has jumped, or the game was down for over a day"
}
