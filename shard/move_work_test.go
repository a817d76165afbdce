package shard

import (
	"bytes"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
)

// largeSlot is a slot that a test fills and then moves to another shard.
type largeSlot struct {
	t              testing.TB
	source, target *Machine
	disk           *gridtest.Disk // the target's swap file
	now            int64
}

func newLargeSlot(t testing.TB) *largeSlot {
	s := &largeSlot{t: t, source: NewMachine(), target: NewMachine(), disk: new(gridtest.Disk)}
	s.target.UseSwap(s.disk)
	t.Cleanup(s.target.Close)
	return s
}

func (s *largeSlot) do(m *Machine, kind grid.Kind, body []byte) {
	s.now++
	var e Entry
	var o outcomes
	err := e.Decode(entryOf(s.now, []slot.Command{{Kind: kind, Body: body}}))
	if err == nil {
		err = m.Apply(uint64(s.now), &e, &o, new(grid.Effects))
	}
	if err != nil || o.all[0][0] != 0 {
		s.t.Fatalf("command %#x: %q, %v", kind, o.all, err)
	}
}

func (s *largeSlot) addBoard(name string, records int) {
	create := leaderboard.CreateRequest{Board: name}
	s.do(s.source, leaderboard.KindCreate, body(create.Fields(), create.Append))
	for i := range records {
		r := leaderboard.SubmitRequest{Board: name, Owner: entrant(i), Score: int64(records - i)}
		s.do(s.source, leaderboard.KindSubmit, body(r.Fields(), r.Append))
	}
}

// addAccounts imports accounts. Ids that hash to one slot are slow to find, so each command names another slot.
func (s *largeSlot) addAccounts(count int) {
	const kindImport = 0x059a
	all := slot.New()
	for i := range count {
		user := entrant(i)
		name := fmt.Sprintf("P%x", user[4:8])
		x := account.Account{User: user, Username: name, DisplayName: name}
		x.ImportItems(1, 0, func(set *bulk.Set, key, value []byte) {
			if set != account.ImportedAccounts {
				return
			}
			items := pack.AppendBytes(pack.AppendBytes(pack.AppendArray(nil, 2), key), value)
			c := slot.Command{Slot: grid.SlotOf(user[:]), Kind: kindImport, Body: items}
			if out := all.Apply(&grid.Turn{FeatureLevel: Level()}, 1, &c, nil); out[0] != 0 {
				s.t.Fatalf("import an account: %q", out)
			}
		})
	}
	s.source.slots.page(0).put(0, all)
}

// addBacklog sends chat messages of 1,000 bytes, which are never archived.
func (s *largeSlot) addBacklog(messages int) {
	r := chat.SendRequest{Key: string(grid.AppendKey(nil, grid.StreamRoom, "room")), Content: strings.Repeat("x", 1000)}
	who := grid.Caller{User: entrant(1), Server: true, Session: 1}
	in := pack.NewCursor(r.Append(nil))
	_, command, err := chat.Ops(struct{ grid.Archive }{})[0].Prepare(&who, &in, r.Fields(), nil)
	if err != nil {
		s.t.Fatal(err)
	}
	for range messages {
		s.do(s.source, chat.KindSend, command)
	}
}

// move moves the slot. It passes each step to measure, which must call it.
func (s *largeSlot) move(measure func(kind grid.Kind, step func())) {
	step := func(m *Machine, kind grid.Kind, b slot.Move) {
		b.Epoch = 1
		body := b.Append(nil)
		measure(kind, func() { s.do(m, kind, body) })
	}
	want := s.source.slots.get(0).Digest()
	step(s.source, slot.KindMoveBegin, slot.Move{})
	parts := Parts{Send: func(number uint64, data []byte) error {
		step(s.target, slot.KindMovePart, slot.Move{Number: number, Data: data})
		return nil
	}}
	if err := parts.Copy(s.source.TakeCopy(0, 1)); err != nil {
		s.t.Fatal(err)
	}
	step(s.source, slot.KindMoveFreeze, slot.Move{})
	step(s.target, slot.KindMoveInstall, slot.Move{Number: parts.Number, Sum: parts.Sum})
	step(s.target, slot.KindMoveActivate, slot.Move{})
	step(s.source, slot.KindMoveDrop, slot.Move{})
	if reads := s.disk.Reads.Load(); reads > 0 {
		s.t.Errorf("the move has read the swap file %d times", reads)
	}
	if s.target.slots.get(0).Digest() != want {
		s.t.Error("the move has changed the slot")
	}
}

// TestNoStepOfAMoveBuildsMuch counts allocated bytes as work. They include the writes to the test's swap file.
func TestNoStepOfAMoveBuildsMuch(t *testing.T) {
	const stepBytesMax = 768 << 10
	for name, fill := range map[string]func(*largeSlot){
		"a board":        func(s *largeSlot) { s.addBoard("b", 200_000) },
		"accounts":       func(s *largeSlot) { s.addAccounts(10_000) }, // of a game with 40 million
		"a chat backlog": func(s *largeSlot) { s.addBacklog(3000) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newLargeSlot(t)
			fill(s)
			s.move(func(kind grid.Kind, step func()) {
				var before, after runtime.MemStats
				runtime.ReadMemStats(&before)
				step()
				runtime.ReadMemStats(&after)
				if bytes := after.TotalAlloc - before.TotalAlloc; bytes > stepBytesMax {
					t.Errorf("step %#x has allocated %d bytes", kind, bytes)
				}
			})
		})
	}
}

func TestDecodedBacklogLeavesMemory(t *testing.T) {
	s := newLargeSlot(t)
	s.addBacklog(3000)
	s.move(func(_ grid.Kind, step func()) { step() })
	if s.disk.Reads.Load() == 0 { // by the digest
		t.Error("no message is in the swap file")
	}
	var snapshot bytes.Buffer
	restarted := newLargeSlot(t)
	_, encodeErr := s.target.Clone().Encode(&snapshot)
	_, decodeErr := restarted.target.Decode(&snapshot)
	if err := errors.Join(encodeErr, decodeErr); err != nil {
		t.Fatal(err)
	}
	if restarted.target.Digest() != s.target.Digest() || restarted.disk.Reads.Load() == 0 {
		t.Error("after a restart, the messages differ or none is in the swap file")
	}
}
