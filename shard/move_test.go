package shard

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// moving compares a slot that migrates between two shards with one that executes the same commands in place.
type moving struct {
	shards [2]*Machine
	still  *Machine
	at     int // index of the shard that owns the slot
	now    int64
	seq    uint64
	live   uint64 // incarnation of node 1

	epoch uint64 // number of the current migration attempt, or 0 if there is none
	last  uint64 // highest migration epoch used so far
	parts Parts
	sent  uint64   // number of the next change to send
	begun bool     // the slot's initial copy was sent
	swept bool     // a dead-node cleanup ran while the slot was frozen
	late  bool     // the target ran a missed dead-node cleanup on activation
	old   []func() // earlier migration steps, which the test replays as duplicates
}

// movingSlot is the slot of the test's board.
var movingSlot = grid.SlotOf("board-0")

// TestASlotThatMovesIsAsOneThatStays checks that commands run exactly once, in order, with the same replies as without
// the move.
func TestASlotThatMovesIsAsOneThatStays(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := &moving{shards: [2]*Machine{NewMachine(), NewMachine()}, still: NewMachine(), now: 1, live: 1}
		defer func() {
			for _, m := range w.shards {
				m.Reset()
			}
		}()
		w.play(t, slot.Command{Kind: leaderboard.KindCreate, Body: body(3,
			(&leaderboard.CreateRequest{Board: "board-0", Operator: leaderboard.Incr}).Append)})
		t.Repeat(map[string]func(*rapid.T){
			"submit": w.submit, "open": w.open, "sweep": w.sweep, "again": w.again,
			"begin": w.begin, "send": w.send, "switch": w.finish, "cancel": w.cancel,
			"restore": func(t *rapid.T) {
				i := rapid.IntRange(0, 1).Draw(t, "shard")
				was := w.shards[i]
				w.shards[i] = restored(t, was)
				was.Reset()
			},
			"late": func(t *rapid.T) {
				if len(w.old) > 0 {
					rapid.SampledFrom(w.old).Draw(t, "which")()
				}
			},
			"": w.compare,
		})
	})
}

// run executes a command at a machine, and returns the outcome.
func (w *moving) run(t *rapid.T, m *Machine, c slot.Command, effects *grid.Effects) []byte {
	if c.Slot == 0 {
		c.Slot = movingSlot
	}
	var e Entry
	var o outcomes
	if err := e.Decode(entryOf(w.now, []slot.Command{c})); err != nil {
		t.Fatal(err)
	}
	if err := m.Apply(m.applied+1, &e, &o, effects); err != nil {
		t.Fatal(err)
	}
	return o.all[0]
}

// play executes a command on both the migrating slot and the reference slot, and compares the outcomes.
func (w *moving) play(t *rapid.T, c slot.Command) {
	w.now += rapid.Int64Range(0, 2_000_000).Draw(t, "later")
	if s := w.shards[w.at].slots.get(movingSlot); w.late && s != nil {
		// A delayed cleanup leaves the two slots with different timestamps, which session ids contain.
		w.now = max(w.now, s.Stamp()+1, w.still.slots.get(movingSlot).Stamp()+1)
	}
	got := w.run(t, w.shards[w.at], c, nil)
	if got[0] == StatusMoving {
		if w.epoch == 0 {
			t.Fatal("a slot that does not move is not served")
		}
		return // the slot is frozen, so skip the command on the reference slot too
	}
	if want := w.run(t, w.still, c, nil); !bytes.Equal(got, want) {
		t.Fatalf("%#04x was answered %q, and %q where the slot stays", uint16(c.Kind), got, want)
	}
}

func (w *moving) submit(t *rapid.T) {
	w.seq++
	r := leaderboard.SubmitRequest{Board: "board-0", Owner: grid.ID{byte(w.seq % 5)}, Score: int64(w.seq)}
	w.play(t, slot.Command{Kind: leaderboard.KindSubmit, Body: body(r.Fields(), r.Append),
		ID: grid.RequestID{Client: grid.ID{1}, Seq: w.seq, Low: max(w.seq, 9) - 8}})
}

// again resends the last request, which must not be applied twice.
func (w *moving) again(t *rapid.T) {
	if w.seq < 2 {
		return
	}
	w.seq--
	w.submit(t)
}

func (w *moving) open(t *rapid.T) {
	r := session.OpenRequest{User: grid.ID{1}, Origin: grid.OriginOf(1, w.live), Conn: uint64(w.now)}
	w.play(t, slot.Command{Kind: session.KindOpen, Body: body(r.Fields(), r.Append)})
}

// sweep declares node 1's current incarnation dead, on one shard after the other.
func (w *moving) sweep(t *rapid.T) {
	w.live++
	s := slot.Sweep{Origin: grid.OriginOf(1, w.live), Grace: 1_000_000}
	c := slot.Command{Slot: movingSlot ^ 1, Kind: slot.KindSweep, Body: s.Append(nil)}
	w.run(t, w.shards[1-w.at], c, nil)
	w.play(t, c)
	w.swept = w.swept || w.shards[w.at].slots.get(movingSlot) == nil
}

// step executes a command of the current slot migration on shard m, and returns its status.
func (w *moving) step(t *rapid.T, m int, kind grid.Kind, b slot.Move) fault.Code {
	b.Epoch = w.epoch
	c := slot.Command{Kind: kind, Body: b.Append(nil)}
	out := w.run(t, w.shards[m], c, &grid.Effects{})
	w.old = append(w.old, func() { w.run(t, w.shards[m], c, nil) })
	return fault.Code(out[0])
}

func (w *moving) must(t *rapid.T, m int, kind grid.Kind, b slot.Move) {
	t.Helper()
	if code := w.step(t, m, kind, b); code != fault.OK {
		t.Fatalf("step %#04x of move %d: %v", uint16(kind), w.epoch, code)
	}
}

// begin starts a new attempt to migrate the slot to the other shard.
func (w *moving) begin(t *rapid.T) {
	w.last++
	w.epoch, w.sent, w.begun, w.swept = w.last, 0, false, false
	to := 1 - w.at
	w.parts = Parts{Send: func(number uint64, data []byte) error {
		w.must(t, to, slot.KindMovePart, slot.Move{Number: number, Data: data})
		return nil
	}}
	w.must(t, w.at, slot.KindMoveBegin, slot.Move{})
}

// send sends the slot's initial copy, or the later changes if the copy was already sent. If the copy is unavailable, as
// after a leader change, it restarts the move.
func (w *moving) send(t *rapid.T) {
	if w.epoch == 0 {
		return
	}
	if !w.begun {
		s, fences := w.shards[w.at].TakeCopy(movingSlot, w.epoch)
		if s == nil {
			w.begin(t)
			return
		}
		if err := w.parts.Copy(s, fences); err != nil {
			t.Fatal(err)
		}
		w.begun = true
		return
	}
	changes, err := w.shards[w.at].Changes(movingSlot, w.epoch, w.sent)
	if err == nil {
		err = w.parts.Changes(changes)
	}
	if err != nil {
		t.Fatal(err)
	}
	w.sent += uint64(len(changes))
	w.must(t, w.at, slot.KindMoveSent, slot.Move{Number: w.sent})
}

// finish freezes the slot and hands it to the other shard. It does nothing until the initial copy has been sent.
func (w *moving) finish(t *rapid.T) {
	if !w.begun || w.epoch == 0 {
		return
	}
	from, to := w.at, 1-w.at
	w.must(t, from, slot.KindMoveFreeze, slot.Move{})
	if rapid.IntRange(0, 3).Draw(t, "pause") == 0 {
		return // leave the slot frozen, so that later commands are rejected
	}
	w.send(t)
	w.must(t, to, slot.KindMoveInstall, slot.Move{Number: w.parts.Number, Sum: w.parts.Sum})
	if rapid.IntRange(0, 3).Draw(t, "dies") == 0 { // simulate a crash before the table switches
		w.begun = false
		return
	}
	w.at, w.late, w.swept = to, w.late || w.swept, false
	w.must(t, to, slot.KindMoveActivate, slot.Move{Grace: 1_000_000})
	w.must(t, from, slot.KindMoveDrop, slot.Move{})
	w.epoch, w.begun = 0, false
}

func (w *moving) cancel(t *rapid.T) {
	if w.epoch == 0 {
		return
	}
	w.step(t, 1-w.at, slot.KindMoveDiscard, slot.Move{})
	w.must(t, w.at, slot.KindMoveCancel, slot.Move{})
	w.epoch, w.begun, w.swept = 0, false, false
}

// compare checks that the migrating slot equals the reference slot, unless it is frozen.
func (w *moving) compare(t *rapid.T) {
	r := leaderboard.PageRequest{Board: "board-0", Rank: 1, Limit: 10}
	ask := func(m *Machine) string {
		out, err := m.Query(movingSlot, leaderboard.KindPage, body(r.Fields(), r.Append), nil)
		if err == nil && w.late { // a delayed dead-node cleanup shifts timestamps, so ignore them
			in := pack.NewCursor(out)
			page, err := leaderboard.DecodePageReply(&in)
			for i := range page.Records {
				page.Records[i].Stamp = 0
			}
			return fmt.Sprintf("%+v %v", page, err)
		}
		return fmt.Sprintf("%x %v", out, err)
	}
	got := ask(w.shards[w.at])
	if want := ask(w.still); got != want && got != fmt.Sprintf(" %v", error(ErrMoving)) {
		t.Fatalf("the board is %s, want %s", got, want)
	}
	if other := w.shards[1-w.at]; other.slots.get(movingSlot) != nil {
		t.Fatal("both shards serve the slot")
	}
	digest := func(m *Machine) uint64 { return m.slots.get(movingSlot).Digest() }
	if m := w.shards[w.at]; w.epoch == 0 && !w.late &&
		(m.slots.get(movingSlot) == nil || digest(m) != digest(w.still)) {
		t.Fatal("the slot is not as if it had stayed")
	}
}

// movesSample encodes a shard that has outgoing slots, incoming slots and a slot that has moved away.
func movesSample(t testing.TB) []byte {
	m, other := NewMachine(), NewMachine()
	defer m.Reset()
	do := func(s grid.Slot, kind grid.Kind, b slot.Move) {
		e := Entry{Level: 2, Count: 1}
		c := slot.Command{Slot: s, Kind: kind, Body: b.Append(nil)}
		var o outcomes
		if err := e.Decode(c.Append(e.AppendHead(nil))); err != nil {
			t.Fatal(err)
		}
		if err := m.Apply(1, &e, &o, nil); err != nil || o.all[0][0] != byte(fault.OK) {
			t.Fatal(o.all, err)
		}
	}
	do(1, slot.KindMoveBegin, slot.Move{Epoch: 1})
	do(1, slot.KindSweep, slot.Move{})
	do(2, slot.KindMoveBegin, slot.Move{Epoch: 2})
	do(2, slot.KindMoveFreeze, slot.Move{Epoch: 2})
	do(3, slot.KindMoveDiscard, slot.Move{Epoch: 3})
	parts := Parts{Send: func(n uint64, data []byte) error {
		do(4, slot.KindMovePart, slot.Move{Epoch: 4, Number: n, Data: data})
		do(5, slot.KindMovePart, slot.Move{Epoch: 5, Number: n, Data: data[:len(data)/2]})
		return nil
	}}
	if err := parts.Copy(slot.New(), other.fences); err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	e := pack.NewEncoder(&b)
	if err := errors.Join(m.encode(e, nil), e.Flush()); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}
