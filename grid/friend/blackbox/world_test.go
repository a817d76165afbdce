package friend_test

import (
	"context"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/tombstone"
)

var backend = grid.Caller{User: grid.ID{9}, Server: true}

// players is a set of test players with accounts.
type players struct {
	calls *call.Client
	all   []grid.Caller
}

// newPlayers registers a player for each name.
func newPlayers(t testing.TB, names ...string) *players {
	return newPlayersOn(t, slottest.New(), names...)
}

func newPlayersOn(t testing.TB, shards *slottest.Shards, names ...string) *players {
	p := &players{calls: shards.Client()}
	for _, name := range names {
		accounts := account.Client{Calls: p.calls}
		x, _, err := accounts.Login(t.Context(), account.Registration{
			Provider: "custom", ID: name, Name: name}, true)
		if err != nil {
			t.Fatal(err)
		}
		p.all = append(p.all, grid.Caller{User: x.User, Names: x.Names})
	}
	return p
}

// failer is a testing.TB or a *rapid.T.
type failer interface{ Fatal(...any) }

// world is a test fixture that runs the friend operations on its own record store.
type world struct {
	*players
	services grid.Services
	ops      map[grid.Kind]*grid.Op
}

func (p *players) world(t failer) *world {
	tables := append(friend.Feature.Tables, outbox.Table)
	tables = append(tables, tombstone.Feature.Tables...)
	store, err := stores.New(append(tables, notification.Feature.Tables...)...)
	if err != nil {
		t.Fatal(err)
	}
	w := &world{p, grid.Services{Records: store, Calls: p.calls, Clock: clock.Real()}, map[grid.Kind]*grid.Op{}}
	for _, op := range append(friend.Feature.Ops(w.services), notification.Feature.Ops(w.services)...) {
		w.ops[op.Kind] = &op
	}
	return w
}

// do encodes a request, runs its operation and decodes the reply, without a network.
func do[Q grid.Request, R any](
	w *world, c grid.Caller, op grid.Operation[Q, R], q Q,
) (reply R, err error) {
	in := pack.NewCursor(q.Append(nil))
	b, err := w.ops[op.Kind].Serve(context.Background(), &c, &in, q.Fields(), nil)
	if err != nil {
		return reply, err
	}
	in = pack.NewCursor(b)
	return op.Decode(&in)
}
