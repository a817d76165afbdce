package wire

import (
	"bytes"
	"context"
	"maps"
	"sync"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/grid/session"
)

// world is the fake server that generates the test vectors. It has a few sessions and keeps all data in one slot. Its
// clock and inputs are fixed, so its replies are deterministic.
type world struct {
	*testing.T
	mu                 sync.Mutex // guards slot, at and pushed, which outboxes and matches use concurrently
	ops                map[grid.Kind]*grid.Op
	slot               *slot.Slot
	records            record.Store
	at                 int64  // the current time in Unix µs
	drawn              uint64 // counter that replaces random numbers
	levelMin           uint64 // the lowest feature level at which commands run
	alice, bob, server grid.Caller

	pushed  map[grid.Kind][]byte // the pushes caused by the latest command
	mail    mailbox
	changes presence.Events // accumulated joins and leaves
}

// staleBy is the staleness in µs reported for reads at level grid.Stale.
const staleBy = 140_000

// archive is an empty chat archive.
type archive struct{ grid.Archive }

func (archive) Sent(context.Context, grid.ID, []byte) ([]grid.ArchiveRow, []byte, error) {
	return nil, nil, nil
}

func (archive) DeleteUser(context.Context, grid.ID) error { return nil }

func newWorld(t *testing.T) *world {
	w := &world{T: t, ops: map[grid.Kind]*grid.Op{}, slot: slot.New(), at: 1_699_999_995_000_000}
	records, err := memory.New(slot.Tables()...)
	if err != nil {
		t.Fatal(err)
	}
	w.records = records
	ops := slot.Ops(&grid.Services{
		Archive: archive{}, Calls: calls{world: w}, Records: records, Clock: w, Gateways: gateway{w},
		Functions: functions{}, Indexes: indexes, Matches: newHosts(w), Mailer: &w.mail})
	for i := range ops {
		w.ops[ops[i].Kind] = &ops[i]
	}
	w.alice = w.open(grid.UserID(ProviderCustom, "player-0001"), 1)
	w.bob = w.open(grid.UserID(ProviderDevice, "a-device-0001"), 2)
	w.server = w.open(ServersUser(), 3)
	w.server.Server = true
	return w
}

// The calls type is a fake grid.Calls, through which an operation calls other operations on the test server.
type calls struct {
	grid.Calls
	world *world
}

func (c calls) Call(
	_ context.Context, caller grid.Caller, kind grid.Kind, q grid.Request,
) ([]byte, error) {
	f, _, err := Next(c.world.serve(&caller, readOf(kind, grid.Leader, 1, q)), ReplyBytesMax)
	return f.Body, err
}

// Query reads from the single test slot. For queries that visit every slot, only slot 0 returns data, to avoid
// duplicates.
func (c calls) Query(_ context.Context, at grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	of := kind & 0xff00
	gathered := kind&0x80 != 0 && (of == leaderboard.Feature.Kinds || of == chat.Feature.Kinds ||
		of == directory.Feature.Kinds)
	if gathered && at != 0 {
		return slot.New().Query(kind, body, nil)
	}
	return c.world.query(kind, body, nil)
}

// Repeat keeps the latest pushes, because a match updates its slot in the background.
func (c calls) Repeat(_ context.Context, at grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	c.world.mu.Lock()
	defer c.world.mu.Unlock()
	latest := c.world.pushed
	reply := c.world.writeLocked(at, kind, body)
	maps.Copy(c.world.pushed, latest)
	return reply, nil
}

func (c calls) Command(_ context.Context, at grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	return c.world.writeAt(at, kind, body), nil
}

func (calls) Seen(grid.ID) {}

func (calls) AtLevel(uint64) bool { return true }

func (calls) Compute(_ context.Context, run func()) bool {
	run()
	return true
}

// open opens a session, as a gateway does.
func (w *world) open(user grid.ID, conn uint64) grid.Caller {
	c := grid.Caller{User: user, Origin: grid.OriginOf(1, 1), Conn: conn}
	r := session.OpenRequest{User: user, Origin: c.Origin, Conn: conn}
	in := pack.NewCursor(w.apply(user[:], session.KindOpen, &r))
	opened, err := session.DecodeOpenReply(&in)
	if err != nil {
		w.Fatal(err)
	}
	c.Session = opened.Session
	return c
}

// apply executes an internal command directly.
func (w *world) apply(key []byte, kind grid.Kind, r request) (reply []byte) {
	return w.write(key, kind, r.Append(pack.AppendArray(nil, r.Fields())))
}

// write advances the clock by one second, executes a command and delivers the resulting outbox messages.
func (w *world) write(key []byte, kind grid.Kind, body []byte) (reply []byte) {
	return w.writeAt(grid.SlotOf(key), kind, body)
}

func (w *world) query(kind grid.Kind, body, reply []byte) ([]byte, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.slot.Query(kind, body, reply)
}

func (w *world) writeAt(at grid.Slot, kind grid.Kind, body []byte) (reply []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.writeLocked(at, kind, body)
}

func (w *world) writeLocked(at grid.Slot, kind grid.Kind, body []byte) (reply []byte) {
	w.at += 1_000_000
	w.pushed = map[grid.Kind][]byte{}
	outcome := w.command(&slot.Command{Slot: at, Kind: kind, Body: body})
	for outcome[0] == grid.StatusRedirect {
		to, _, err := grid.ReadRedirect(outcome[1:])
		if err != nil {
			w.Fatal(err)
		}
		outcome = w.command(&slot.Command{Slot: to.Slot, Kind: kind, Body: to.Body})
	}
	if code := fault.Code(outcome[0]); code != fault.OK {
		w.Fatalf("kind %#04x: %v", uint16(kind), code)
	}
	for range 2 { // deliver outbox messages, then the messages that those cause
		var messages []slot.Command
		w.slot.Deliveries(at, nil, func(to grid.Slot, last uint64, body []byte) {
			messages = append(messages,
				slot.Command{Slot: to, Kind: slot.KindDeliver, Body: bytes.Clone(body)},
				slot.Command{Slot: at, Kind: slot.KindAcknowledged, Body: slot.AppendAcknowledged(nil, to, last)})
		})
		for i := range messages {
			w.command(&messages[i])
		}
	}
	return outcome[1:]
}

func (w *world) command(c *slot.Command) (outcome []byte) {
	var effects grid.Effects
	level := max(2, w.levelMin)
	for _, op := range slot.Commands() {
		if op.Kind == c.Kind && op.Since >= 4 {
			level = op.Since
		}
	}
	outcome = w.slot.Apply(&grid.Turn{Effects: &effects, FeatureLevel: level}, w.at, c, nil)
	for i := range effects.Pushes {
		h := &effects.Pushes[i]
		if h.Kind != presence.KindChange {
			w.pushed[h.Kind] = effects.Of(h.Body)
		} else if err := w.changes.Add(effects.Of(h.Body)); err != nil {
			w.Fatal(err)
		}
	}
	return outcome
}

// serve answers a client's frame, as a gateway does.
func (w *world) serve(c *grid.Caller, request []byte) (reply []byte) {
	f, _, err := Next(request, FrameBytesMax)
	op := w.ops[f.Kind]
	if err != nil || op == nil {
		w.Fatalf("kind %#04x: %v", uint16(f.Kind), err)
	}
	in := pack.NewCursor(f.Body)
	n := in.Array()
	if op.Write {
		in.Uint()
		in.Uint()
		n -= 2
	}
	if op.Serve != nil || op.Commit != nil {
		if op.Commit != nil {
			reply, err = w.commit(c, op, &in, n)
		} else {
			reply, err = op.Serve(w.Context(), c, &in, n, nil)
		}
		if err != nil {
			w.Fatalf("%s: %v", op.Name, err)
		}
		return frameOf(f.Kind, Reply, f.ID, reply)
	}
	key, body, err := op.Accept(c, &in, n, nil)
	switch {
	case err != nil:
	case op.Relay != 0:
		if op.Selects {
			_, body, err = grid.CutAudience(body)
		}
		reply, w.pushed = pack.AppendArray(nil, 0), map[grid.Kind][]byte{op.Relay: body}
	case op.Write:
		reply = w.write(bytes.Clone(key), f.Kind, body)
	default:
		if f.Flags.Level() == grid.Stale {
			reply = grid.BeginStale(nil, staleBy)
		}
		reply, err = w.query(f.Kind, body, reply)
	}
	if err != nil {
		w.Fatalf("%s: %v", op.Name, err)
	}
	return frameOf(f.Kind, Reply, f.ID, reply)
}

// ask serves a request and adds test vectors for the request and its reply.
func (w *world) ask(
	to goldens, name, what string, c *grid.Caller, frame []byte, request, reply []string,
) {
	to[name] = golden{what, frame, request}
	if f, _, err := Next(frame, FrameBytesMax); err == nil && f.Flags.Level() == grid.Stale {
		reply = names("age", "reply")
	}
	to[name+"_reply"] = golden{"the reply: " + what, w.serve(c, frame), reply}
}

// push adds a test vector for the latest push of the given kind.
func (w *world) push(to goldens, name, what string, kind grid.Kind, fields []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	body := w.pushed[kind]
	if body == nil {
		w.Fatalf("%s: nothing was pushed", name)
	}
	to[name] = golden{what, frameOf(kind, 0, 0, body), fields}
}
