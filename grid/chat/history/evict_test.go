package history_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

var (
	lobby   = string(grid.AppendKey(nil, grid.StreamRoom, "lobby"))
	ada     = grid.Caller{User: grid.ID{1}, Session: 1}
	bob     = grid.Caller{User: grid.ID{2}, Session: 2, Shadowed: true}
	backend = chat.Speaker(grid.ID{}, grid.Names{})
)

// leader drives one slot's channels and an archive, as a shard's leader does.
type leader struct {
	grid.Calls // nil, because only Repeat and Query are called
	t          rapid.TB
	c          *chat.Channels
	store      record.Store
	archive    *history.Archive
	effects    grid.Effects
	now        int64
	occupied   bool // whether the streams have members
	loads      int
	level      uint64
	applying   sync.Mutex // a shard applies concurrent commands one at a time
}

func newLeader(t rapid.TB) *leader {
	store, err := memory.New(history.Table, history.Revisions, history.IDs)
	l := &leader{t: t, c: chat.New(), level: 3, store: store, archive: history.New(store).(*history.Archive)}
	l.must(err)
	return l
}

func (l *leader) must(err error) {
	if l.t.Helper(); err != nil {
		l.t.Fatal(err)
	}
}

func (l *leader) Present([]byte, grid.SessionID) bool { return true }

func (l *leader) Nodes(_ []byte, out []uint32) []uint32 {
	if l.occupied {
		return append(out, 1)
	}
	return out
}

func (l *leader) turn() *grid.Turn {
	l.effects.Reset()
	return &grid.Turn{Stamp: l.now, Members: l, FeatureLevel: l.level, Effects: &l.effects}
}

func (l *leader) apply(all ...grid.Done) {
	for _, d := range all {
		_, err := l.c.Apply(l.turn(), d.Kind, d.Body, nil)
		l.must(err)
	}
}

// read reads the channel that the last command needed from the archive, and returns the command that loads it.
func (l *leader) read() grid.Done {
	l.loads++
	load, err := l.archive.Load(context.Background(), l.effects.Miss.Request)
	l.must(err)
	return load
}

// Repeat applies a command, and loads its channel if necessary.
func (l *leader) Repeat(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	l.applying.Lock()
	defer l.applying.Unlock()
	reply, err := l.c.Apply(l.turn(), kind, body, nil)
	if miss := l.effects.Miss; miss != nil {
		l.apply(l.read())
		return l.c.Apply(l.turn(), kind, miss.Body, nil)
	}
	return reply, err
}

func (l *leader) prepare(who grid.Caller, kind grid.Kind, r grid.Request) (grid.Op, []byte) {
	for _, op := range chat.Ops(l.archive) {
		if op.Kind == kind {
			_, body, err := op.Prepare(&who, new(pack.NewCursor(r.Append(nil))), r.Fields(), nil)
			l.must(err)
			return op, body
		}
	}
	panic(kind)
}

func (l *leader) do(who grid.Caller, kind grid.Kind, r grid.Request) ([]byte, error) {
	l.now++
	op, body := l.prepare(who, kind, r)
	if op.Write {
		return l.Repeat(context.Background(), 0, kind, body)
	}
	reply, err := l.c.Query(kind, body, nil)
	if errors.Is(err, grid.ErrPartial) {
		return op.Complete(body, reply, nil)
	}
	return reply, err
}

func (l *leader) send(who grid.Caller, key string) uint64 {
	reply, err := l.do(who, chat.KindSend, &chat.SendRequest{Key: key, Content: "hello"})
	l.must(err)
	return gridtest.Whole(reply, chat.DecodeSendReply).Seq
}

func (l *leader) flush() {
	rows, done := l.c.ToArchive(math.MaxInt32)
	l.must(l.archive.Store(rows))
	l.apply(done...)
}

func (l *leader) idle() []grid.Done {
	rows, evict := l.c.Idle(l, l.now)
	l.must(l.archive.BeforeEvict(context.Background(), rows))
	return evict
}

func (l *leader) evict() {
	l.flush()
	l.apply(l.idle()...)
}

// startLoad returns the command that loads a whole channel, if it is evicted or shrunk, without applying it.
func (l *leader) startLoad(key string) []grid.Done {
	_, body := l.prepare(ada, chat.KindRemove, &chat.RemoveRequest{Key: key})
	if _, _ = l.c.Apply(l.turn(), chat.KindRemove, body, nil); l.effects.Miss == nil {
		return nil
	}
	return []grid.Done{l.read()}
}

// TestEvictionModel compares a slot that evicts with one that never does. Eviction and load commands are also applied
// late and repeatedly. All replies must be equal.
func TestEvictionModel(t *testing.T) {
	keys := []string{lobby, grid.DirectKey(ada.User, bob.User),
		string(grid.AppendKey(nil, grid.StreamGroup, ada.User[:]))}
	loads := 0
	rapid.Check(t, func(t *rapid.T) {
		l, model := newLeader(t), newLeader(t)
		var late []grid.Done
		for step := range 80 {
			key := rapid.SampledFrom(keys).Draw(t, "key")
			who := rapid.SampledFrom([]grid.Caller{ada, backend, bob}).Draw(t, "who")
			last, _ := model.c.Last([]byte(key))
			seq := rapid.Uint64Range(0, last+1).Draw(t, "seq")
			both := func(kind grid.Kind, r grid.Request) {
				got, err := l.do(who, kind, r)
				want, wantErr := model.do(who, kind, r)
				if !bytes.Equal(got, want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
					t.Fatalf("%+v: got %q, %v; want %q, %v", r, got, err, want, wantErr)
				}
			}
			switch rapid.IntRange(0, 7).Draw(t, "action") {
			case 0:
				for range rapid.SampledFrom([]int{1, 20, 130}).Draw(t, "messages") {
					both(chat.KindSend, &chat.SendRequest{Key: key, Content: fmt.Sprint(step)})
				}
			case 1:
				l.occupied = rapid.Bool().Draw(t, "occupied")
				model.flush()
				l.flush()
				late = append(late, l.idle()...)
				l.evict()
			case 2, 3:
				both(chat.KindUpdate, &chat.UpdateRequest{Key: key, Seq: seq, Content: fmt.Sprint("edit ", step)})
			case 4:
				both(chat.KindRemove, &chat.RemoveRequest{Key: key, Seq: seq})
			case 5:
				late = append(late, l.startLoad(key)...)
			case 6:
				l.apply(late...)
			case 7:
				l.c = gridtest.Recode(t, chat.Decode, l.c)
			}
			both(chat.KindInfo, &chat.InfoRequest{Key: key})
			both(chat.KindHistory, &chat.HistoryRequest{Key: key, From: seq, Limit: 30, Backward: step%2 == 0})
			if got := l.c.Len() + int(l.c.Evicted()); got != model.c.Len() {
				t.Fatalf("%d channels are counted, want %d", got, model.c.Len())
			}
		}
		l.occupied = false
		if l.evict(); l.c.Len() > 0 || l.c.HasUser(ada.User) || l.c.HasUser(bob.User) {
			t.Fatalf("%d channels, or their senders, are left in memory", l.c.Len())
		}
		loads += l.loads
	})
	if loads == 0 {
		t.Error("no channel was loaded")
	}
}

// A delayed load command must be ignored if the channel has meanwhile received a message and been evicted again.
func TestOutdatedLoad(t *testing.T) {
	l := newLeader(t)
	l.send(ada, lobby)
	l.evict()
	outdated := l.startLoad(lobby)
	l.send(ada, lobby)
	l.evict()
	l.apply(outdated[0])
	if seq := l.send(ada, lobby); seq != 3 {
		t.Errorf("the third message has number %d", seq)
	}
}

// A slot's size must not depend on how many channels it has evicted. Creating a channel must rarely read the archive
// while the Bloom filter is sparse, and must still work once it is saturated.
func TestManyEvictedChannels(t *testing.T) {
	l := newLeader(t)
	for i := 1; i <= 3000; i++ {
		if seq := l.send(ada, fmt.Sprint(lobby, i)); seq != 1 {
			t.Fatalf("room %d starts at %d", i, seq)
		}
		if i%50 == 0 {
			l.evict()
		}
		if i == 300 && l.loads > 5 {
			t.Errorf("%d of the first 300 rooms needed the archive", l.loads)
		}
	}
	if size := len(gridtest.Encode(l.c)); size > 600 || l.loads < 100 || l.c.Evicted() != 3000 {
		t.Errorf("%d bytes for %d evicted channels, after %d loads", size, l.c.Evicted(), l.loads)
	}
}

// If a user is deleted while a channel is being loaded from the archive, the load must not bring the user's messages
// back.
func TestDeletionDuringLoad(t *testing.T) {
	l := newLeader(t)
	l.send(ada, lobby)
	l.evict()
	outdated := l.startLoad(lobby)
	l.must(l.archive.DeleteUser(t.Context(), ada.User))
	l.c.DeleteUser(l.turn(), ada.User)
	l.apply(outdated[0])
	if seq := l.send(bob, lobby); seq != 2 || l.c.HasUser(ada.User) {
		t.Errorf("message %d; the deleted user is back: %v", seq, l.c.HasUser(ada.User))
	}
}

// An idle room with members keeps only its newest messages in memory. If a user is then deleted, the members must still
// be notified of every removed message.
func TestShrunkRoom(t *testing.T) {
	l := newLeader(t)
	l.occupied = true
	for range 100 {
		l.send(ada, lobby)
	}
	if _, early := l.c.Idle(l, l.now-1); early != nil {
		t.Error("a room that was just used is idle")
	}
	l.evict()
	if _, messages := l.c.Sizes(); messages.Count != 16 || l.idle() != nil {
		t.Errorf("%d messages are left, and %d commands", messages.Count, len(l.idle()))
	}
	if l.send(bob, lobby); l.loads > 0 {
		t.Error("a message to a shrunk room needs the archive")
	}
	l.must(chat.Recall(t.Context(), l, lobby))
	if l.c.DeleteUser(l.turn(), ada.User); len(l.effects.Pushes) != 100 {
		t.Errorf("%d removals are pushed, want 100", len(l.effects.Pushes))
	}
}

// Restoring a backup must not load evicted channels. Their message and edit numbers must continue from the latest ones
// in the archive.
func TestRecoverEvicted(t *testing.T) {
	l := newLeader(t)
	edit := func() uint64 {
		reply, err := l.do(backend, chat.KindUpdate, &chat.UpdateRequest{Key: lobby, Seq: 1, Content: "edited"})
		l.must(err)
		return gridtest.Whole(reply, chat.DecodeChangeReply).Revision
	}
	l.send(ada, lobby)
	l.evict()
	backup := gridtest.Recode(t, chat.Decode, l.c)
	for range 300 {
		l.send(ada, lobby)
	}
	l.send(ada, lobby+"new")
	edit()
	l.flush()
	l.c = backup
	l.must(history.Recover(t.Context(), l.store, func(grid.Slot) grid.State { return l.c }))
	if l.c.Len() != 0 || l.c.Evicted() != 2 {
		t.Errorf("%d channels are in memory and %d evicted", l.c.Len(), l.c.Evicted())
	}
	if got := fmt.Sprint(l.send(ada, lobby), l.send(ada, lobby+"new"), edit()); got != "302 2 2" {
		t.Errorf("the numbers after the restore are %s", got)
	}
}

// FuzzEviction checks that no eviction or load command can produce a state that does not decode.
func FuzzEviction(f *testing.F) {
	l := newLeader(f)
	for range 20 {
		l.send(ada, lobby)
	}
	l.flush()
	evict := l.idle()[0]
	var states [][]byte
	for _, l.occupied = range []bool{true, false} {
		l.evict()
		states = append(states, gridtest.Encode(l.c))
		load := l.startLoad(lobby)[0]
		f.Add(uint16(load.Kind), load.Body)
	}
	f.Add(uint16(evict.Kind), evict.Body)
	f.Fuzz(func(t *testing.T, kind uint16, body []byte) {
		for _, state := range states {
			c, err := gridtest.Restore(chat.Decode, state)
			if err != nil {
				t.Fatal(err)
			}
			_, _ = c.Apply(l.turn(), grid.Kind(kind), body, nil)
			gridtest.Recode(t, chat.Decode, c)
		}
	})
}
