package notification_test

import (
	"context"
	"encoding/binary"
	"sync"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/session"
)

var (
	ann     = grid.Caller{User: grid.ID{1}}
	bob     = grid.Caller{User: grid.ID{2}}
	backend = grid.Caller{User: grid.ID{9}, Server: true}
)

// world is a test fixture with a record store for notifications, and players with sessions.
type world struct {
	testing.TB
	services grid.Services
	ops      map[grid.Kind]*grid.Op
	pushed   map[grid.Address][]notification.Notification
	shards   *slottest.Shards
	mu       sync.Mutex // guards pushed
}

func newWorld(t testing.TB) *world {
	shards := slottest.New()
	w := newWorldOver(t, shards.Client())
	w.shards = shards
	return w
}

func newWorldOver(t testing.TB, calls grid.Calls) *world {
	store, err := stores.New(append(notification.Feature.Tables, outbox.Table)...)
	if err != nil {
		t.Fatal(err)
	}
	w := &world{TB: t, ops: map[grid.Kind]*grid.Op{},
		pushed: map[grid.Address][]notification.Notification{}}
	w.services = grid.Services{Records: store, Calls: calls, Clock: clock.Real(), Gateways: w}
	w.begin()
	return w
}

// begin rebuilds the request handlers, so that changes to w.services take effect.
func (w *world) begin() {
	for _, op := range notification.Feature.Ops(w.services) {
		w.ops[op.Kind] = &op
	}
}

// Forward implements grid.Gateways.
func (w *world) Forward(e *grid.Effects) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := range e.Pushes {
		p := &e.Pushes[i]
		in := pack.NewCursor(e.Of(p.Body))
		all, err := notification.DecodeEvent(&in)
		if err != nil || p.Kind != notification.KindNotified {
			w.Errorf("a push of kind %#04x: %v", uint16(p.Kind), err)
		}
		w.pushed[p.To] = append(w.pushed[p.To], all...)
	}
}

func (*world) Relay(grid.Slot, []byte, grid.Kind, []byte, bool) {}
func (*world) Flush()                                           {}

// open gives a user a session.
func (w *world) open(user grid.ID) grid.Address {
	w.Helper()
	conn := binary.BigEndian.Uint64(user[:])
	r := session.OpenRequest{User: user, Origin: grid.OriginOf(1, 1), Conn: conn}
	in := pack.NewCursor(w.shards.Command(w, grid.SlotOf(user[:]), session.KindOpen, &r))
	opened, err := session.DecodeOpenReply(&in)
	if err != nil {
		w.Fatal(err)
	}
	return grid.Address{Session: opened.Session, Origin: r.Origin, Conn: conn}
}

// do encodes a request, runs its operation and decodes the reply, without a network.
func do[Q grid.Request, R any](
	w *world, c grid.Caller, op grid.Operation[Q, R], q Q,
) (reply R, err error) {
	b, err := w.serve(&c, op.Kind, q.Fields(), q.Append(nil))
	if err != nil {
		return reply, err
	}
	in := pack.NewCursor(b)
	return op.Decode(&in)
}

func (w *world) serve(c *grid.Caller, kind grid.Kind, n int, fields []byte) (reply []byte, err error) {
	op, in := w.ops[kind], pack.NewCursor(fields)
	if err := op.Allow(c); err != nil {
		return nil, err
	}
	if op.Serve != nil {
		return op.Serve(context.Background(), c, &in, n, nil)
	}
	_, body, err := op.Accept(c, &in, n, nil)
	if err != nil {
		return nil, err
	}
	err = w.services.Records.Update(context.Background(), func(tx record.Tx) (err error) {
		reply, err = op.Commit(tx, 1, body, nil)
		return err
	})
	return reply, err
}
