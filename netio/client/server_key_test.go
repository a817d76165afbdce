package client

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// Removing a key locks out the backend that has only that key. One that can get the new key fails no call, and one that
// already uses it keeps its connection.
func TestRemovedServerKey(t *testing.T) {
	const next = "the server key that replaces it"
	n, ctx := startNode(t, "127.0.0.1:0"), within(t)
	n.server.SetServerKeys(next + "\n" + testKey)
	var renewed atomic.Bool
	outdated, current := connect(t, n.addr, ServerKey(testKey)), connect(t, n.addr, ServerKey(next))
	updated := connectWith(t, n.addr, Options{Credential: ServerKey(testKey),
		NewCredential: func(context.Context) (Credential, error) {
			renewed.Store(true)
			return ServerKey(next), nil
		}})
	create := func(c *Client) error {
		_, err := c.CreateBoard(ctx, leaderboard.CreateRequest{Board: "b"})
		return err
	}
	n.server.SetServerKeys(next)
	var refusal error
	for refusal == nil || !renewed.Load() {
		refusal = create(outdated)
		for _, c := range []*Client{updated, current} {
			if err := create(c); err != nil {
				t.Fatalf("a backend with the new key: %v; one without it: %v", err, refusal)
			}
		}
	}
	if fault.CodeOf(refusal) != fault.Unauthenticated {
		t.Errorf("a backend without the new key: %v", refusal)
	}
	if err := create(updated); err != nil {
		t.Error(err)
	}
	if resumed := n.server.Stats().Resumed; resumed != 1 {
		t.Errorf("%d sessions were resumed, want 1", resumed)
	}
}
