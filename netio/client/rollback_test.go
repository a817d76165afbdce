package client

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/slot"
)

// backup returns a snapshot of all slots.
func (m *memory) backup() map[grid.Slot][]byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	out := map[grid.Slot][]byte{}
	for at, s := range m.slots {
		out[at] = gridtest.Encode(s)
	}
	return out
}

// restore rolls the slots back to a backup and returns the time of the rollback.
func (m *memory) restore(t *testing.T, backup map[grid.Slot][]byte) int64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.slots = map[grid.Slot]*slot.Slot{}
	for at, b := range backup {
		m.slots[at] = must[*slot.Slot](t)(gridtest.Restore(slot.Decode, b))
	}
	m.clock++
	m.restores++
	return m.clock
}

// says sends n numbered messages to a room.
func says(t *testing.T, r *Room, what string, n int) {
	t.Helper()
	for i := range n {
		if _, err := r.Send(within(t), fmt.Sprint(what, " ", i)); err != nil {
			t.Fatal(err)
		}
	}
}

// hears reads n numbered chat messages from a room, checks their text, and returns the last one.
func hears(t *testing.T, r *Room, what string, n int) (last Event) {
	t.Helper()
	for i := range n {
		last = next(t, r.Stream, MessageSent)
		if want := fmt.Sprint(what, " ", i); last.Message.Content != want {
			t.Fatalf("heard %d. %q, want %q", last.Message.Seq, last.Message.Content, want)
		}
	}
	return last
}

// resets expects a NumbersReset event before any further message.
func resets(t *testing.T, r *Room, after uint64) {
	t.Helper()
	for e := (Event{}); e.Kind != NumbersReset; {
		var err error
		if e, err = r.Next(within(t)); err != nil || e.Kind == MessageSent || e.After != 0 && e.After != after {
			t.Fatalf("%+v, %v, want word that numbers above %d are new", e, err, after)
		}
	}
}

// TestAServerIsSetBack: after a restore from backup, connected and returning clients receive each new message once and
// keep their streams.
func TestAServerIsSetBack(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ctx := within(t)
	ann, bob := connect(t, n.addr, Custom("player-ann")), connect(t, n.addr, Custom("player-bob"))
	a := must[*Room](t)(ann.Join(ctx, "lobby", JoinOptions{}))
	b := must[*Room](t)(bob.Join(ctx, "lobby", JoinOptions{Status: "here"}))
	left := must[*Stream](t)(bob.Track(ctx, "left", ""))
	says(t, b, "early", 2)
	backup := n.shards.backup()
	if err := left.Leave(ctx); err != nil {
		t.Fatal(err)
	}
	if err := b.SetStatus(ctx, "busy"); err != nil {
		t.Fatal(err)
	}
	late := must[*Room](t)(bob.Join(ctx, "late", JoinOptions{}))
	says(t, b, "lost", 20)
	hears(t, a, "early", 2)
	known := hears(t, a, "lost", 20).Message

	n.kill()
	n = serveMemoryOf(t, n.shards, n.addr, n.shards.restore(t, backup))
	says(t, b, "new", 30)
	resets(t, a, 2)
	hears(t, a, "new", 30)
	hears(t, b, "early", 2) // Bob had read no messages yet, so he gets no reset
	hears(t, b, "new", 30)
	says(t, late, "late", 1)
	if s := ann.Stats(); s.SetBack != 1 {
		t.Errorf("%+v: the server was set back once", s)
	}
	all, err := b.Presences(ctx, 0, 10)
	for _, m := range all.Members {
		if m.User == bob.User() && m.Status != "busy" {
			t.Errorf("Bob's status comes from the backup, %q", m.Status)
		}
	}
	studio := connect(t, n.addr, ServerKey(testKey))
	if s := must[*Stream](t)(studio.Track(ctx, "left", "")); err != nil {
		t.Error(err)
	} else if there := must[int](t)(s.Count(ctx)); there != 1 {
		t.Errorf("%d are on the stream that Bob had left", there)
	}

	for i, x := range []struct {
		o      JoinOptions
		resets bool
		first  int // index of the first new message expected
	}{
		{JoinOptions{FromStart: true, After: known.Seq, AfterTime: known.Time}, true, 0},
		// Without AfterTime, the client cannot detect the rollback.
		{JoinOptions{FromStart: true, After: known.Seq}, false, 20},
		{JoinOptions{FromStart: true, After: 1000}, true, 0},
		{JoinOptions{FromStart: true, After: 2}, false, 0},
	} {
		c := connect(t, n.addr, Custom(fmt.Sprint("player-", i)))
		r := must[*Room](t)(c.Join(ctx, "lobby", x.o))
		if x.resets {
			resets(t, r, 2)
		}
		if m := next(t, r.Stream, MessageSent).Message; m.Content != fmt.Sprint("new ", x.first) {
			t.Errorf("who comes with %+v is given %q first", x.o, m.Content)
		}
	}
}
