package deploy

import (
	"context"

	"github.com/thronggrid/throng/grid/turn"
)

var _ turn.Rules = (*Node)(nil)

// Decide implements turn.Rules.
func (n *Node) Decide(ctx context.Context, m *turn.Match, e turn.Event) (turn.Outcome, error) {
	v := n.current.Load()
	if v == nil {
		return turn.Outcome{}, turn.ErrNoGame(m.Game)
	}
	return v.runtime.Decide(ctx, m, e)
}
