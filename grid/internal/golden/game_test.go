package golden_test

import (
	"bytes"
	"context"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/grid/session"
)

// game is a node with four connected players and a backend. A scene is a series of steps. Each begins with step and
// ends with ok or fails; do and refuse are whole steps.
type game struct {
	*node
	ctx      context.Context
	calls    *call.Client
	services grid.Services
	accounts *account.Client
	hosts    hosts
	steps    int

	ann, bob, cat, dan, server grid.Caller
}

func newGame(t *testing.T) *game {
	tables, err := memory.New(slot.Tables()...)
	if err != nil {
		t.Fatal(err)
	}
	n := &node{t: t, tables: tables, slots: map[grid.Slot]*slot.Slot{}}
	n.queries = map[query]map[grid.Slot]bool{}
	n.micros.Store(time.Date(2030, time.January, 2, 12, 0, 0, 0, time.UTC).UnixMicro())
	g := &game{node: n, ctx: t.Context(), accounts: new(account.Client), hosts: hosts{node: n}}
	g.services = grid.Services{Records: n, Archive: slot.OpenArchive(n), Clock: n, Gateways: n, Functions: rules{n},
		Matches: &g.hosts, FeatureLevel: func() uint64 { return level }}
	n.loader = g.services.Archive.(grid.Loader)
	shards := commit.Over(n,
		commit.Options{Ops: n.ops(&g.services), Records: n, Clock: n, FindAccount: g.accounts.Check})
	g.calls = call.New(call.Options{Shards: shards, Ops: n.ops, Services: g.services, Random: n.random, Now: n.Micros})
	g.services.Calls, g.accounts.Calls = g.calls, g.calls

	g.ann, g.bob = g.join("ann", "Ann A.", 1), g.join("bob", "", 2)
	g.cat, g.dan = g.join("cat", "Cat C.", 1), g.join("dan", "", 3)
	g.server = g.open(session.OpenRequest{User: grid.ServersUser(), Origin: grid.OriginOf(1, 7), Conn: 99,
		Server: true})
	n.lines, g.steps = nil, 0 // the scenes about accounts and sessions record such steps
	return g
}

// join creates an account and opens a session on the given node.
func (g *game) join(name, displayName string, node uint32) grid.Caller {
	who := account.Identity{Provider: account.Custom, ID: name + "-custom"}
	g.step("login").ok(g.accounts.Login(g.ctx, account.Registration{Identity: who, Name: name}, true))
	g.step("display_name").ok(g.accounts.SetDisplayName(g.ctx, who.User(), displayName))
	return g.open(session.OpenRequest{User: who.User(), Origin: grid.OriginOf(node, 7), Conn: uint64(100 + g.steps),
		Secret: secret(name), Known: session.ByAccount})
}

func (g *game) open(r session.OpenRequest) grid.Caller {
	reply := send(g, "session.open", r.User, session.KindOpen, &r, session.DecodeOpenReply)
	return grid.Caller{User: r.User, Server: r.Server, Names: reply.Names, Shadowed: reply.Shadowed,
		Session: reply.Session, Origin: r.Origin, Conn: r.Conn}
}

func secret(name string) session.Secret { return session.SecretOf([]byte(name)) }

// id returns an id that is easy to find in the transcript.
func id(b byte) grid.ID { return grid.ID(bytes.Repeat([]byte{b}, len(grid.ID{}))) }

func encode(q grid.Request) []byte { return q.Append(pack.AppendArray(nil, q.Fields())) }

func cursorOf(q grid.Request) *pack.Cursor { return new(pack.NewCursor(q.Append(nil))) }

// step begins a step. It advances the clock, but only pass runs the work that becomes due.
func (g *game) step(name string) *game {
	g.steps++
	g.label, g.began = fmt.Sprintf("%d:%s", g.steps, name), time.Now()
	g.micros.Add(1_250_001)
	g.draws.Store(0)
	return g
}

// ok ends a step with the results of a call that must succeed.
func (g *game) ok(results ...any) {
	g.t.Helper()
	g.settle()
	for _, r := range results {
		if err, failed := r.(error); failed {
			g.t.Fatalf("%s: %v", g.label, err)
		}
	}
	if results = slices.DeleteFunc(results, func(r any) bool { return r == nil }); len(results) > 0 {
		g.show(results...)
		g.flush()
	}
}

// fails ends a step with the results of a call that must fail.
func (g *game) fails(results ...any) {
	g.t.Helper()
	g.settle()
	err, failed := results[len(results)-1].(error)
	if !failed {
		g.t.Fatalf("%s succeeded, want an error", g.label)
	}
	g.line("%s", outcome(nil, err))
}

// show records values that a callback received, or that a step returned.
func (n *node) show(values ...any) {
	text := "value"
	for _, v := range values {
		text += " " + describe(reflect.ValueOf(v))
	}
	n.add("value", "%s", text)
}

// settle waits for the step's goroutines, and delivers its outbox messages.
func (g *game) settle() {
	time.Sleep(time.Millisecond) // on the fake clock; see client.Read
	synctest.Wait()
	g.flush()
	g.deliver()
}

// request begins a step with a client's request.
func (g *game) request(op grid.Op, q grid.Request) {
	g.step(op.Name).line("request %04x %s", uint16(op.Kind), hexOf(encode(q)))
}

// do is a step with a request that must succeed.
func do[Q grid.Request, R any](g *game, by grid.Caller, op grid.Operation[Q, R], q Q) R {
	g.t.Helper()
	g.request(op.Op, q)
	reply, err := g.calls.Call(g.ctx, by, op.Kind, q)
	return decoded(g, op.Decode, reply, err)
}

// refuse is a step with a request that must fail.
func refuse[Q grid.Request, R any](g *game, by grid.Caller, op grid.Operation[Q, R], q Q) {
	g.t.Helper()
	g.request(op.Op, q)
	g.fails(g.calls.Call(g.ctx, by, op.Kind, q))
}

// send is a step with a command that only nodes send to a user's slot.
func send[R any](
	g *game, name string, user grid.ID, kind grid.Kind, q grid.Request, decode func(*pack.Cursor) (R, error),
) R {
	g.t.Helper()
	reply, err := g.step(name).calls.Repeat(g.ctx, grid.SlotOf(user[:]), kind, encode(q))
	return decoded(g, decode, reply, err)
}

// decoded ends a step with a reply.
func decoded[R any](g *game, decode func(*pack.Cursor) (R, error), reply []byte, err error) R {
	g.t.Helper()
	g.ok(err)
	r, err := decode(new(pack.NewCursor(reply)))
	if g.line("reply %s value %s", hexOf(reply), describe(reflect.ValueOf(r))); err != nil {
		g.t.Fatalf("%s: decode the reply: %v", g.label, err)
	}
	return r
}

// relay is a step with a request that an edge turns into a push, without a slot.
func relay[Q grid.Request, R any](g *game, by grid.Caller, o grid.Operation[Q, R], q Q) {
	g.t.Helper()
	g.request(o.Op, q)
	op := g.calls.Ops()[slices.IndexFunc(g.calls.Ops(), func(op grid.Op) bool { return op.Kind == o.Kind })]
	_, body, err := op.Accept(&by, cursorOf(q), q.Fields(), nil)
	var audience grid.Audience
	if err == nil && op.Selects {
		audience, body, err = grid.CutAudience(body)
	}
	g.ok(err)
	g.line("push %04x audience=%s %s%s", uint16(op.Relay), hexOf(audience), hexOf(body), g.decodePush(op.Relay, body))
}

// pass is a step that advances the clock, and then runs the work that is due.
func (g *game) pass(d time.Duration) {
	g.step("pass").micros.Add(d.Microseconds())
	for _, at := range g.inUse() {
		for g.slots[at].Due() <= g.Micros() {
			g.apply(slot.Command{Slot: at, Kind: slot.KindDue, Body: slot.AppendDue(nil)})
			g.flush()
		}
	}
	g.ok()
}

// snapshot is a step that records all slots, and replaces them with their decoded snapshots.
func (g *game) snapshot() {
	g.t.Helper()
	g.step("snapshot")
	for _, at := range g.inUse() {
		var b bytes.Buffer
		g.ok(g.slots[at].Clone().EncodeForDigest(&b))
		g.line("snapshot slot=%d %s", at, hexOf(b.Bytes()))
		restored, err := slot.Decode(pack.NewDecoder(&b))
		if g.ok(err); restored.Digest() != g.slots[at].Digest() {
			g.t.Errorf("%s: slot %d differs from its decoded snapshot", g.label, at)
		}
		g.slots[at] = restored
	}
}

// erase records the slots while they hold a player's data, and then deletes the player.
func (g *game) erase(who grid.Caller) {
	g.t.Helper()
	g.snapshot()
	do(g, g.server, account.Delete, &account.DeleteRequest{User: who.User})
}

// bulk is a step with a request of the importer.
func (g *game) bulk(set *bulk.Set, q bulk.Request) {
	g.t.Helper()
	b := q.Append(nil)
	g.step("import").line("import %s", hexOf(b))
	received, err := bulk.DecodeRequest(b)
	g.ok(err)
	g.ok(bulk.Serve(g.ctx, &g.services, []*bulk.Set{set}, received))
}

// importItems writes items as the importer does, and reads them back.
func (g *game) importItems(set *bulk.Set, items ...bulk.Item) {
	g.t.Helper()
	slices.SortFunc(items, func(a, b bulk.Item) int { return bytes.Compare(a.Key, b.Key) })
	g.bulk(set, bulk.Request{Action: bulk.WriteItems, Set: set.Name, Items: items})
	g.bulk(set, bulk.Request{Action: bulk.HashItems, Set: set.Name, Items: items})
}

// importRows imports rows. The importer sorts the fields of their documents, so readers meet them in another order.
func (g *game) importRows(set *bulk.Set, rows ...*record.Row) {
	g.t.Helper()
	var items []bulk.Item
	for _, row := range rows {
		g.step("import").line("row %s %s", set.Name, rowText(row))
		items = append(items,
			bulk.Item{Key: record.AppendTuple(nil, row.Key...), Value: bulk.AppendRow(nil, row), New: true})
	}
	g.importItems(set, items...)
}

// item returns the importer's item for the results of a feature's function, such as ImportedBoard.Item.
func (g *game) item(key, value []byte, err error) bulk.Item {
	g.t.Helper()
	if err != nil {
		g.t.Fatal(err)
	}
	return bulk.Item{Key: key, Value: value, New: true}
}
