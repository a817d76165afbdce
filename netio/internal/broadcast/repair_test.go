package broadcast

import (
	"fmt"
	"math"
	"slices"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// lossyRoom is a channel whose push delivery to the gateway is controlled by the test.
type lossyRoom struct {
	t        fataler
	fan      *FanOut
	lane     *lane
	key      []byte
	messages []chat.Message
	first    uint64 // the oldest message still in the history
	changes  uint64
	underWay []*grid.Effects
	reading  func() // called after each history read
}

var shadowBanned, bystander = grid.ID{1}, grid.ID{2}

func newLossyRoom(t fataler) *lossyRoom {
	a := newAudience(t, 1)
	defer a.stop()
	r := &lossyRoom{t: t, fan: a.fan, lane: a.lane, key: streamKey(1), first: 1, reading: func() {}}
	f := r.fan
	f.history = r.read
	f.interest.set(grid.SlotOf(r.key), 0)
	for range ActiveMax { // block broadcasts, so that pushes stay in the pending batch
		r.lane.mu.active = append(r.lane.mu.active, newBatch())
	}
	r.lane.mu.repairers = repairersMax // repairs run only when the test calls r.repair
	r.lane.mu.translated[string(r.key)] = &translated{key: string(r.key), members: 1}
	entered := grid.AppendStream(pack.AppendArray(nil, 3), r.key)
	a.loops[0].HandleEntered(pack.AppendUint(pack.AppendUint(entered, 1), 0))
	return r
}

func (r *lossyRoom) repair() {
	r.lane.mu.repairers++
	r.lane.repairAll()
}

// read implements ReadHistory with a page size of three.
func (r *lossyRoom) read(q *chat.HistoryRequest) (page chat.HistoryReply, err error) {
	defer r.reading()
	last := uint64(len(r.messages))
	from, to := max(q.From, r.first), min(max(q.From, r.first)+2, last)
	if q.Backward {
		if to = q.From; to == 0 {
			to = last
		}
		from = max(to, r.first+2) - 2
	}
	if from <= to {
		page.Messages = slices.Clone(r.messages[from-1 : to])
	}
	return page, nil
}

func (r *lossyRoom) push(kind grid.Kind, m chat.Message) {
	e, event := new(grid.Effects), chat.MessageEvent{Key: string(r.key), Message: m}
	turn := &grid.Turn{Slot: grid.SlotOf(r.key), Members: here{}}
	for to, body := range event.Pushes {
		e.BroadcastTo(turn, r.key, to, kind, append(e.Begin(), body...))
	}
	r.underWay = append(r.underWay, e)
}

// The here type is a fake grid.Members that puts all members on node 1.
type here struct{ grid.Members }

func (here) Nodes(_ []byte, out []uint32) []uint32 { return append(out, 1) }

func (r *lossyRoom) send(sender grid.ID) {
	seq := uint64(len(r.messages) + 1)
	r.messages = append(r.messages, chat.Message{Seq: seq, Time: 1, Sender: sender,
		Content: fmt.Sprint("said ", seq), Shadowed: sender == shadowBanned})
	r.push(chat.KindMessage, r.messages[seq-1])
}

func (r *lossyRoom) change(seq int, remove bool) {
	m := &r.messages[seq-1]
	if m.Removed {
		return
	}
	r.changes++
	m.Revision, m.Removed, m.Content = r.changes, remove, fmt.Sprint("changed ", r.changes)
	r.push(chat.KindChanged, *m)
}

func (r *lossyRoom) lose(i int) { r.underWay = slices.Delete(r.underWay, i, i+1) }

func (r *lossyRoom) deliver(i int) {
	r.fan.HandlePushes(r.underWay[i])
	r.lose(i)
}

// announce pushes the room's latest message and edit numbers, as a new shard leader does.
func (r *lossyRoom) announce() {
	at := chat.AtEvent{Key: string(r.key), Last: uint64(len(r.messages)), Change: r.changes}
	var e grid.Effects
	e.PushNodes(&grid.Turn{Slot: grid.SlotOf(r.key)}, nil, r.key, chat.KindAt, at.Append(e.Begin()))
	r.fan.HandlePushes(&e)
}

// screen replays the pushes for user and returns the visible messages ("" if removed) and whether a loss was reported.
func (r *lossyRoom) screen(user grid.ID) (shown []string, missed bool) {
	s := r.lane.mu.next.find(r.key)
	if s == nil {
		return nil, false
	}
	for i, rest := 0, s.frames; len(rest) > 0; i++ {
		f, size, _ := wire.Next(rest, math.MaxInt32)
		rest = rest[size:]
		if f.Kind == chat.KindAt || !s.chosen.none() && !s.chosen.has(i, &grid.Listener{User: user}) {
			continue
		}
		in := pack.NewCursor(f.Body)
		e, err := chat.DecodeMessageEvent(&in)
		m, n := e.Message, uint64(len(shown))
		switch {
		case err != nil || m.Shadowed:
			r.t.Fatalf("a player is pushed %+v: %v", m, err)
		case f.Kind == chat.KindMessage && m.Seq == n+1:
			shown = append(shown, m.Content)
		case f.Kind == chat.KindChanged && m.Seq <= n:
			shown[m.Seq-1] = m.Content
		default:
			r.t.Fatalf("behind message %d comes push %#x of message %d", n, f.Kind, m.Seq)
		}
	}
	return shown, s.lost
}

// TestRepairModel drops and delays random pushes, even during a repair. Players must receive each message once and in
// order, and end up with its final content. A shadow-banned player's messages must reach only that player.
func TestRepairModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := newLossyRoom(t)
		step := func() {
			what := rapid.IntRange(0, 7).Draw(t, "what")
			switch n := len(r.underWay); {
			case what < 2 || len(r.messages) == 0:
				r.send(rapid.SampledFrom([]grid.ID{bystander, shadowBanned}).Draw(t, "sender"))
			case what < 4:
				r.change(rapid.IntRange(1, len(r.messages)).Draw(t, "seq"), what == 3)
			case n == 0 || what == 4:
				r.announce()
			case what == 5:
				r.lose(rapid.IntRange(0, n-1).Draw(t, "lost"))
			default:
				r.deliver(rapid.IntRange(0, n-1).Draw(t, "delivered"))
			}
		}
		between := 20
		r.reading = func() {
			for ; between > 0 && rapid.Bool().Draw(t, "meanwhile"); between-- {
				step()
			}
		}
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			if step(); rapid.IntRange(0, 5).Draw(t, "repair") == 5 {
				r.repair()
			}
		}
		between = 0
		r.announce()
		r.repair()
		for len(r.underWay) > 0 {
			r.deliver(0)
		}
		for _, user := range []grid.ID{bystander, shadowBanned} {
			var want []string
			for _, m := range r.messages {
				if m.Removed || m.Shadowed && user != m.Sender {
					m.Content = ""
				}
				want = append(want, m.Content)
			}
			if got, missed := r.screen(user); missed || !slices.Equal(got, want) {
				t.Fatalf("%v shows %q, missed %v; want %q", user, got, missed, want)
			}
		}
	})
}

// TestRepairGivesUp checks that members are notified of lost chat messages only if the gateway cannot refetch them from
// the history.
func TestRepairGivesUp(t *testing.T) {
	for name, x := range map[string]struct {
		lost   func(r *lossyRoom) // the activity whose pushes are lost, after five delivered messages
		missed bool
	}{
		"a message is gone": {func(r *lossyRoom) { r.send(bystander); r.send(bystander); r.first = 7 }, true},
		"too many messages": {func(r *lossyRoom) {
			for range RepairMessagesMax + 1 {
				r.send(bystander)
			}
		}, true},
		"a changed message is gone": {func(r *lossyRoom) { r.change(1, true); r.first = 2 }, true},
		"only older ones are gone":  {func(r *lossyRoom) { r.change(2, true); r.first = 2 }, false},
		"an edit was overtaken":     {func(r *lossyRoom) { r.change(5, false); r.change(5, true); r.first = 2 }, false},
		"the last socket leaves during a repair": {func(r *lossyRoom) {
			r.send(bystander)
			r.change(6, false)
			r.change(1, false)
			r.deliver(2)
			r.reading = sync.OnceFunc(func() { r.lane.uncountTranslated(r.key) })
			r.repair()
		}, true},
		"the last socket has left": {func(r *lossyRoom) {
			r.send(bystander)
			r.announce()
			r.lane.uncountTranslated(r.key)
		}, true},
	} {
		r := newLossyRoom(t)
		for range 5 {
			r.send(bystander)
			r.deliver(0)
		}
		x.lost(r)
		r.announce()
		r.repair()
		if _, missed := r.screen(bystander); missed != x.missed {
			t.Errorf("%s: members are told of a loss: %v", name, missed)
		}
	}
}

// TestJoinEvictedRoom checks that members who joined an evicted room get exactly the later messages, even if the first
// pushes are lost.
func TestJoinEvictedRoom(t *testing.T) {
	for _, lost := range []bool{false, true} {
		const old, joined = 7, 100
		r := newLossyRoom(t)
		r.lane.mu.translated[string(r.key)].messages = sequence{}
		entered := append(grid.AppendStream(pack.AppendArray(nil, 5), r.key), 1, 0, 0, joined)
		(&Loop{fan: r.fan}).HandleEntered(entered)
		for i := range old + 5 {
			if r.send(bystander); i >= old {
				r.messages[i].Time = joined + 1
			}
		}
		if r.underWay = r.underWay[old:]; lost {
			r.lose(0)
		} else {
			var e grid.Effects
			at := chat.AtEvent{Key: string(r.key), Last: old, Loaded: true}
			e.PushNodes(&grid.Turn{Slot: grid.SlotOf(r.key)}, nil, r.key, chat.KindAt, at.Append(e.Begin()))
			r.fan.HandlePushes(&e)
			r.reading = func() { t.Error("the history is read, although no push was lost") }
		}
		for len(r.underWay) > 0 {
			r.deliver(0)
		}
		r.repair()
		var got []uint64
		for rest := r.lane.mu.next.find(r.key).frames; len(rest) > 0; {
			f, size, _ := wire.Next(rest, math.MaxInt32)
			if rest = rest[size:]; f.Kind == chat.KindMessage {
				seq, _ := chat.NumbersOf(f.Body)
				got = append(got, seq)
			}
		}
		if !slices.Equal(got, []uint64{8, 9, 10, 11, 12}) {
			t.Errorf("lost %v: the members receive %v", lost, got)
		}
	}
}

// A message can be queued before a busy loop handles the join that preceded it. A repair must not push it again.
func TestMessageQueuedDuringAJoin(t *testing.T) {
	r := newLossyRoom(t)
	clear(r.lane.mu.translated)
	r.send(bystander)
	r.deliver(0)
	x := r.lane.track(r.key)
	x.members++
	x.messages.begin(0) // as HandleEntered does
	r.send(bystander)
	r.deliver(0)
	r.repair()
	if shown, missed := r.screen(bystander); len(shown) != 2 || missed {
		t.Errorf("the member sees %q; missed: %t", shown, missed)
	}
}
