package slot

import (
	"bytes"
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// crowdSlot is a slot with one board, on which each write adds one point.
type crowdSlot struct {
	*Slot
	turn grid.Turn
	add  *Command
	now  int64
}

func newCrowdSlot(level uint64) *crowdSlot {
	s := &crowdSlot{Slot: New(), turn: grid.Turn{FeatureLevel: level}, add: submit("b", 1, 1)}
	s.Apply(&s.turn, 1, create("b", leaderboard.Incr), nil)
	return s
}

func (s *crowdSlot) write(client int, seq, low uint64) []byte {
	s.add.ID = grid.RequestID{Client: grid.ID{byte(client), byte(client >> 8), byte(client >> 16)}, Seq: seq, Low: low}
	return s.Apply(&s.turn, s.now, s.add, nil)
}

func (s *crowdSlot) runDue() {
	s.Apply(&s.turn, s.now, &Command{Kind: KindDue, Body: AppendDue(nil)}, nil)
}

// TestFullTableAdmitsNewClients checks that a full request table evicts rows without letting a retry run twice, and
// that all its memory is freed once the clients have left.
func TestFullTableAdmitsNewClients(t *testing.T) {
	const clients = RowsMax + 1000
	s := newCrowdSlot(expiryLevel)
	want := func(what string, outcome []byte, c fault.Code) {
		if code(outcome) != c {
			t.Fatalf("%s: %q, want %v", what, outcome, c)
		}
	}
	for i := range clients {
		want("a new client", s.write(i, 1, 1), fault.OK)
	}
	if n := s.Sizes().Requests.Count; n != clients || s.requests.live != RowsMax {
		t.Fatalf("%d clients with %d rows", n, s.requests.live)
	}
	want("a retry of an evicted client", s.write(0, 1, 1), fault.Aborted)
	want("its next write", s.write(0, 2, 1), fault.OK)
	want("the retry after that write", s.write(0, 1, 1), fault.Aborted)
	want("a retry of a recent client", s.write(clients-1, 1, 1), fault.OK)

	s.turn.FeatureLevel = expiryLevel - 1
	want("a new client at the old level", s.write(clients, 1, 1), fault.ResourceExhausted)
	s.turn.FeatureLevel = expiryLevel
	s.requests.evicted.count += ClientsMax
	want("a client beyond ClientsMax", s.write(clients, 1, 1), fault.ResourceExhausted)
	s.requests.evicted.count -= ClientsMax
	if got := score(t, s.Slot, "b", 1); got != clients+1 {
		t.Fatalf("the score is %d, want %d", got, clients+1)
	}

	for range RowsMax/expiresDueMax + 1 {
		s.now = s.ExpiryDue()
		s.runDue()
	}
	if r := &s.requests; s.ExpiryDue() != math.MaxInt64 || s.Sizes().Requests != (grid.Size{}) ||
		r.pages != nil || r.index != nil || r.free != nil || s.now > RowLife+RowLife/bucketsPerLife {
		t.Errorf("at %d µs, %+v and %d pages remain", s.now, s.Sizes().Requests, len(r.pages))
	}
}

// Replicas that run an older release do not expire request ids on KindDue, so newer replicas must not either.
func TestDueKeepsRowsAtOldLevels(t *testing.T) {
	s := newCrowdSlot(expiryLevel - 1)
	s.write(1, 1, 1)
	s.now = 2 * RowLife
	if s.runDue(); s.requests.live != 1 {
		t.Error("the row was removed")
	}
}

// TestEvictionModel checks that no write runs twice within RowLife, and that every new write runs, while rows are
// evicted, expired, cloned and restored.
func TestEvictionModel(t *testing.T) {
	type write struct {
		client   int
		seq, low uint64
		at       int64
		outcome  []byte
	}
	rapid.Check(t, func(t *rapid.T) {
		s, last := newCrowdSlot(expiryLevel), map[int]uint64{}
		frozen, was := s.Clone(), gridtest.Encode(s.Slot)
		var done []write
		send := func(client int) {
			last[client]++
			w := write{client: client, seq: last[client], low: max(last[client], 3) - 2, at: s.now}
			if w.outcome = s.write(client, w.seq, w.low); code(w.outcome) != fault.OK {
				t.Fatalf("a new write: %q", w.outcome)
			}
			done = append(done, w)
		}
		t.Repeat(map[string]func(*rapid.T){
			"write": func(t *rapid.T) { send(rapid.IntRange(0, 3).Draw(t, "client")) },
			"crowd": func(*rapid.T) {
				for i := range 4 * sparseRatio {
					send(10 + i)
				}
			},
			"retry": func(t *rapid.T) {
				for _, w := range done {
					if s.now-w.at >= RowLife-2*useGrain {
						continue
					}
					got := s.write(w.client, w.seq, w.low)
					if code(got) != fault.Aborted && !bytes.Equal(got, w.outcome) {
						t.Fatalf("write %d of client %d ran twice", w.seq, w.client)
					}
				}
			},
			"evict": func(t *rapid.T) {
				for range rapid.IntRange(0, s.requests.live).Draw(t, "rows") {
					s.requests.evictOldest()
				}
			},
			"wait": func(t *rapid.T) {
				s.now += rapid.SampledFrom([]int64{1, 59, 300, 597}).Draw(t, "seconds") * second
				s.runDue()
			},
			"clone":   func(*rapid.T) { frozen, was = s.Clone(), gridtest.Encode(s.Slot) },
			"restore": func(t *rapid.T) { s.Slot = gridtest.Recode(t, Decode, s.Slot) },
			"": func(t *rapid.T) {
				(&world{live: s.Slot, frozen: frozen, was: was, sum: int64(len(done))}).check(t)
			},
		})
	})
}
