package match

import "context"

type nearKey struct{}

// Near returns a context in which a new authoritative match prefers the given node, because most of
// its players are connected there. A player's own request needs none.
func Near(ctx context.Context, node uint32) context.Context {
	return context.WithValue(ctx, nearKey{}, node)
}

// PlayersNode returns the argument of Near, or 0.
func PlayersNode(ctx context.Context) uint32 {
	node, _ := ctx.Value(nearKey{}).(uint32)
	return node
}
