package golden_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/turn"
)

// level is the feature level of release 0.7.0.
const level = 7

// node holds the slots and the record tables of a scene, and writes all that reaches them to the transcript. It
// implements grid.Shards, grid.Gateways, record.Store and clock.Clock.
type node struct {
	transcript
	t      *testing.T
	tables record.Store
	loader grid.Loader
	micros atomic.Int64
	draws  atomic.Int64 // how often the step has asked for random bytes
	began  time.Time    // when the step began, on the clock of package synctest

	lastOutboxRow *record.Row

	applying sync.Mutex // guards the following fields
	slots    map[grid.Slot]*slot.Slot
	fences   grid.Fences
	verbose  bool // also record the commands that carry and acknowledge outbox messages
}

func (n *node) Micros() int64                                 { return n.micros.Load() }
func (*node) AfterFunc(d time.Duration, f func()) clock.Timer { return time.AfterFunc(d, f) }

// random fills b with bytes that depend only on the step and on its earlier draws.
func (n *node) random(b []byte) {
	for len(b) > 0 {
		sum := sha256.Sum256(fmt.Append(nil, n.label, n.draws.Add(1)))
		b = b[copy(b, sum[:]):]
	}
}

func (n *node) Open(deliver grid.Deliver) grid.ShardClient { return &client{node: n, deliver: deliver} }
func (*node) Listen(func(*grid.Effects))                   {}
func (*node) Origin() grid.Origin                          { return grid.OriginOf(1, 1) }

type client struct {
	grid.ShardClient // nil: all slots are local, so nothing calls Ask or Confirm
	node             *node
	deliver          grid.Deliver
}

func (*client) Flush() {}

func (c *client) Write(at grid.Slot, kind grid.Kind, id grid.RequestID, body []byte, ref grid.Ref) error {
	out := c.node.apply(slot.Command{Slot: at, Kind: kind, ID: id, Body: body})
	c.deliver(&grid.Outcomes{Refs: []grid.Ref{ref}, Ends: []uint32{uint32(len(out))}, Bytes: out})
	return nil
}

func (c *client) Read(at grid.Slot, _ grid.Level, kind grid.Kind, body, out []byte) ([]byte, error) {
	// A search of all slots narrows its query as replies arrive. Waiting on the fake clock fixes their order.
	n := c.node
	time.Sleep(time.Until(n.began.Add(time.Duration(at) + 1)))
	n.applying.Lock()
	defer n.applying.Unlock()
	s := n.slots[at]
	if s == nil {
		s = slot.New()
	}
	reply, err := s.Query(kind, body, out)
	n.addQuery(at, kind, body, reply[min(len(out), len(reply)):], err)
	return reply, err
}

// apply executes a command. Like a shard's leader, it loads an evicted object if the command needs one.
func (n *node) apply(c slot.Command) []byte {
	out, miss := n.applyOnce(c)
	if miss == nil {
		return out
	}
	n.add(orderOf(c.Slot), "miss %s", hexOf(miss.Request))
	load, err := n.loader.Load(context.Background(), miss.Request)
	if err != nil {
		n.t.Errorf("%s: load: %v", n.label, err)
	}
	n.applyOnce(slot.Command{Slot: c.Slot, Kind: load.Kind, Body: load.Body})
	c.Body = miss.Body
	out, _ = n.applyOnce(c)
	return out
}

func orderOf(at grid.Slot) string { return fmt.Sprintf("slot %04d", at) }

func (n *node) applyOnce(c slot.Command) ([]byte, *grid.Miss) {
	n.applying.Lock()
	defer n.applying.Unlock()
	if n.slots[c.Slot] == nil {
		n.slots[c.Slot] = slot.New()
	}
	s, entry, effects := n.slots[c.Slot], c.Append(nil), new(grid.Effects)
	var logged slot.Command
	if err := logged.Decode(new(pack.NewCursor(entry))); err != nil {
		n.t.Errorf("%s: command %04x: %v", n.label, uint16(c.Kind), err)
	}
	out := s.Apply(&grid.Turn{Fences: n.fences, FeatureLevel: level, Effects: effects}, n.Micros(), &logged, nil)
	if effects.Miss != nil {
		effects.Miss.Body = bytes.Clone(effects.Miss.Body)
	}
	clear(entry) // a state that kept a part of the log entry gets a different digest
	switch {
	case n.verbose || c.Kind != slot.KindDeliver && c.Kind != slot.KindAcknowledged:
		n.add(orderOf(c.Slot), "command %04x slot=%d %s -> %s state=%016x",
			uint16(c.Kind), c.Slot, hexOf(c.Body), stored(out), s.Digest())
	case c.Kind == slot.KindDeliver:
		n.add(orderOf(c.Slot), "delivered slot=%d state=%016x", c.Slot, s.Digest())
	}
	for i := range effects.Pushes {
		n.add(orderOf(c.Slot), "%s", n.pushText(effects, &effects.Pushes[i]))
	}
	return out, effects.Miss
}

// inUse returns the numbers of the slots that have applied a command.
func (n *node) inUse() []grid.Slot { return slices.Sorted(maps.Keys(n.slots)) }

// deliver empties all outboxes. It runs between steps, so the order of the messages is fixed.
func (n *node) deliver() {
	for more := true; more; {
		more = false
		for _, from := range n.inUse() {
			var commands []slot.Command
			n.slots[from].Deliveries(from, nil, func(to grid.Slot, last uint64, body []byte) {
				commands = append(commands, slot.Command{Slot: to, Kind: slot.KindDeliver, Body: bytes.Clone(body)},
					slot.Command{Slot: from, Kind: slot.KindAcknowledged, Body: slot.AppendAcknowledged(nil, to, last)})
			})
			for _, c := range commands {
				if more = true; c.Kind == slot.KindDeliver {
					n.addMessages(c)
				}
				n.apply(c)
				n.flush()
			}
		}
	}
}

func (n *node) addMessages(delivery slot.Command) {
	in := pack.NewCursor(delivery.Body)
	fields, from := in.Array(), in.Uint()
	for range fields / 3 {
		in.Skip() // the message's number
		n.line("message %04x %d>%d %s", in.Uint(), from, delivery.Slot, hexOf(in.Bytes()))
	}
}

func (n *node) Forward(e *grid.Effects) {
	for i := range e.Pushes {
		n.addOnce("%s", n.pushText(e, &e.Pushes[i]))
	}
}

func (n *node) Relay(_ grid.Slot, key []byte, kind grid.Kind, body []byte, _ bool) {
	n.addOnce("relay %04x stream=%x %s", uint16(kind), key, hexOf(body))
}

func (*node) Flush() {}

func (n *node) pushText(e *grid.Effects, p *grid.Push) string {
	to := fmt.Sprintf("to=%x/%x/%d", uint64(p.To.Session), uint64(p.To.Origin), p.To.Conn)
	if p.To == (grid.Address{}) {
		to = fmt.Sprintf("stream=%x nodes=%v audience=%s", e.Of(p.Stream), e.NodesOf(p), hexOf(e.Of(p.Audience)))
	}
	return fmt.Sprintf("push %04x %s %s%s", uint16(p.Kind), to, hexOf(e.Of(p.Body)), n.decodePush(p.Kind, e.Of(p.Body)))
}

// decodePush returns the value of a push, or "" if its kind has no exported decoder.
func (n *node) decodePush(kind grid.Kind, body []byte) string {
	decode := pushes[kind]
	if decode == nil {
		return ""
	}
	v, err := decode(new(pack.NewCursor(body)))
	if err != nil {
		n.t.Errorf("%s: decode push %04x: %v", n.label, uint16(kind), err)
	}
	return " value " + describe(reflect.ValueOf(v))
}

var pushes = map[grid.Kind]func(*pack.Cursor) (any, error){
	session.KindRefused:       untyped(session.DecodeRefused),
	session.KindEnded:         untyped(session.DecodeEnded),
	session.KindMoved:         untyped(session.DecodeMoved),
	presence.KindEntered:      untyped(presence.DecodeEnteredEvent),
	presence.KindStatusChange: untyped(presence.DecodeStatusChange),
	chat.KindMessage:          untyped(chat.DecodeMessageEvent),
	chat.KindChanged:          untyped(chat.DecodeMessageEvent),
	chat.KindSignaled:         untyped(chat.DecodeSignalEvent),
	chat.KindAt:               untyped(chat.DecodeAtEvent),
	notification.KindNotified: untyped(notification.DecodeEvent),
	match.KindData:            untyped(match.DecodeDataEvent),
	party.KindJoined:          untyped(party.Decode),
	party.KindUpdated:         untyped(party.DecodeUpdatedEvent),
	party.KindLed:             untyped(party.DecodeMemberEvent),
	party.KindAsked:           untyped(party.DecodeMemberEvent),
	party.KindEnded:           untyped(party.DecodeEndedEvent),
	turn.KindChanged:          untyped(turn.DecodeView),
	matchmaker.KindMatched:    untyped(matchmaker.DecodeMatched),
	matchmaker.KindQueued:     untyped(matchmaker.DecodeQueued),
}

func untyped[T any](decode func(*pack.Cursor) (T, error)) func(*pack.Cursor) (any, error) {
	return func(in *pack.Cursor) (any, error) { return decode(in) }
}

func (n *node) View(ctx context.Context, f func(record.Reader) error) error {
	return n.tables.View(ctx, f)
}

// Update records the last change that a successful transaction makes to each row.
func (n *node) Update(ctx context.Context, f func(record.Tx) error) error {
	draws := n.draws.Load()
	var changes map[string]string
	err := n.tables.Update(ctx, func(tx record.Tx) error {
		n.draws.Store(draws) // the store runs f twice, and both runs get the same ids
		changes = map[string]string{}
		return f(&transaction{tx, n, changes})
	})
	if err == nil {
		for row, text := range changes {
			n.add("table "+row, "%s", text)
		}
	}
	return err
}

type transaction struct {
	record.Tx
	node    *node
	changes map[string]string // by table and key
}

func (x *transaction) Put(t *record.Table, r *record.Row) error {
	x.changes[t.Name+" "+hexOf(record.AppendTuple(nil, r.Key...))] = "put " + t.Name + " " + rowText(r)
	if t == outbox.Table {
		x.node.lastOutboxRow = r.Clone()
	}
	return x.Tx.Put(t, r)
}

func (x *transaction) Delete(t *record.Table, key ...record.Value) error {
	row := t.Name + " " + hexOf(record.AppendTuple(nil, key...))
	x.changes[row] = "delete " + row
	return x.Tx.Delete(t, key...)
}

// ops returns all operations, changed so that they record their routing keys and their commands for transactions.
func (n *node) ops(s *grid.Services) []grid.Op {
	all := slot.Ops(s)
	for i, op := range all {
		if op.Prepare != nil {
			all[i].Prepare = func(c *grid.Caller, in *pack.Cursor, fields int, out []byte) ([]byte, []byte, error) {
				key, body, err := op.Prepare(c, in, fields, out)
				if err == nil {
					n.addOnce("key %04x %s", uint16(op.Kind), hexOf(key))
				}
				return key, body, err
			}
		}
		if op.Commit != nil {
			all[i].Commit = func(tx record.Tx, now int64, body, out []byte) ([]byte, error) {
				reply, err := op.Commit(tx, now, body, out)
				if err != nil {
					reply = out
				}
				n.addOnce("commit %04x %s -> %s", uint16(op.Kind), hexOf(body), outcome(reply[len(out):], err))
				return reply, err
			}
		}
	}
	return all
}
