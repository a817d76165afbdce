package group_test

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/tombstone"
)

// failer is a testing.TB or a *rapid.T.
type failer interface {
	Helper()
	Fatal(...any)
}

// world is a test fixture with player accounts and a record store for groups.
type world struct {
	failer
	*slots
	store   record.Store
	ops     map[grid.Kind]*grid.Op
	players []*grid.Caller
	backend *grid.Caller
}

// slots forwards calls to real slots, and records each command that removes a user from a stream.
type slots struct {
	grid.Calls
	mu   sync.Mutex
	left []string
}

func (s *slots) Repeat(ctx context.Context, at grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	if kind == session.KindLeave {
		s.mu.Lock()
		s.left = append(s.left, string(body))
		s.mu.Unlock()
	}
	return s.Calls.Repeat(ctx, at, kind, body)
}

func newWorld(t failer, players int) *world {
	t.Helper()
	store, err := stores.New(slices.Concat(
		[]*record.Table{outbox.Table}, friend.Feature.Tables, group.Feature.Tables, notification.Feature.Tables,
		tombstone.Feature.Tables)...)
	if err != nil {
		t.Fatal(err)
	}
	w := &world{failer: t, slots: &slots{Calls: slottest.New().Client()}, store: store,
		ops: map[grid.Kind]*grid.Op{}, backend: &grid.Caller{User: grid.ID{9}, Server: true}}
	s := grid.Services{Records: store, Calls: w.slots, Clock: clock.Real()}
	for _, op := range append(group.Feature.Ops(s), friend.Feature.Ops(s)...) {
		w.ops[op.Kind] = &op
	}
	accounts := account.Client{Calls: w.slots}
	for i := range players {
		name := fmt.Sprint("player-", i)
		x, _, err := accounts.Login(context.Background(), account.Registration{
			Provider: account.Custom, ID: name, Name: name}, true)
		if err != nil {
			t.Fatal(err)
		}
		w.players = append(w.players, &grid.Caller{User: x.User, Names: x.Names})
	}
	return w
}

// do encodes a request, runs its operation and decodes the reply, without a network.
func do[Q grid.Request, R any](w *world, c *grid.Caller, op grid.Operation[Q, R], q Q) (reply R, err error) {
	in := pack.NewCursor(q.Append(nil))
	b, err := w.ops[op.Kind].Serve(context.Background(), c, &in, q.Fields(), nil)
	if err != nil {
		return reply, err
	}
	in = pack.NewCursor(b)
	return op.Decode(&in)
}

// must is like do, but fails the test on error.
func must[Q grid.Request, R any](w *world, c *grid.Caller, op grid.Operation[Q, R], q Q) R {
	w.Helper()
	reply, err := do(w, c, op, q)
	if err != nil {
		w.Fatal(op.Name, err)
	}
	return reply
}

// notes returns the type and user of each system message in a group's channel.
func (w *world) notes(id grid.ID) (all []note) {
	w.Helper()
	r, err := call.Do(context.Background(), w.slots, *w.backend, chat.History, &chat.HistoryRequest{
		Key: string(grid.AppendKey(nil, grid.StreamGroup, id[:])), Limit: 100, Backward: true})
	if err != nil {
		w.Fatal(err)
	}
	for _, m := range r.Messages {
		all = append(all, note{m.Note, m.Sender})
	}
	return all
}

type note struct {
	chat.Note
	of grid.ID
}
