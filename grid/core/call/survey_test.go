package call

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
)

// farSlots answers each query with the slot's number, after a round trip.
type farSlots struct{ grid.Calls }

func (farSlots) Query(_ context.Context, slot grid.Slot, _ grid.Kind, _ []byte) ([]byte, error) {
	time.Sleep(50 * time.Millisecond)
	return fmt.Append(nil, slot), nil
}

// surveyAll checks that each slot's reply, which is its number and some padding, arrives exactly once.
func surveyAll(t *testing.T, calls grid.Calls) {
	t.Helper()
	var answered [grid.Slots]int
	err := Survey{Kind: 1, Body: func() []byte { return nil }, Result: func(slot grid.Slot, reply []byte) error {
		if strings.TrimSpace(string(reply)) == fmt.Sprint(slot) {
			answered[slot]++
		}
		return nil
	}}.Run(t.Context(), calls)
	for slot, times := range answered {
		if times != 1 || err != nil {
			t.Fatalf("slot %d answered %d times: %v", slot, times, err)
		}
	}
}

func TestSingleSlotsAreAskedWithinATimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		surveyAll(t, farSlots{})
		if took := time.Since(began); took > 8*time.Second {
			t.Errorf("it took %v", took)
		}
	})
}

// threeShards routes a query to the shard of its slot. Each shard is on a node of its own.
type threeShards struct {
	grid.Shards
	grid.ShardClient
	moved    grid.Slot // multiples of this slot are on a fourth shard, and the caller does not know
	broken   grid.Slot
	padding  int
	delay    time.Duration
	requests atomic.Int32
}

func shardOfThree(slot grid.Slot) int { return int(slot % 3) }

func (s *threeShards) client() *Client {
	return New(Options{Shards: s, Ops: func(*grid.Services) []grid.Op { return nil }, Random: func([]byte) {},
		Now: clock.Nanos(), ShardOf: shardOfThree})
}

func (s *threeShards) Open(grid.Deliver) grid.ShardClient { return s }

func (s *threeShards) owner(slot grid.Slot) int {
	if s.moved != 0 && slot%s.moved == 0 {
		return 3
	}
	return shardOfThree(slot)
}

func (s *threeShards) Read(slot grid.Slot, level grid.Level, kind grid.Kind, body, out []byte) ([]byte, error) {
	s.requests.Add(1)
	node := oneShard{s, s.owner(slot)}
	if kind == KindSlotBatch {
		return AnswerSlotBatch(node, clock.Real(), body, out)
	}
	return node.Read(slot, level, kind, body, out)
}

type oneShard struct {
	*threeShards
	number int
}

var errBroken = fault.New(fault.Unavailable, "the slot is not here")

func (s oneShard) Read(slot grid.Slot, _ grid.Level, _ grid.Kind, _, out []byte) ([]byte, error) {
	if s.owner(slot) != s.number || slot == s.broken && slot != 0 {
		return out, errBroken
	}
	time.Sleep(s.delay)
	return fmt.Appendf(out, "%*d", s.padding, slot), nil
}

func TestSurveyAsksEachShardOnce(t *testing.T) {
	for name, c := range map[string]struct {
		shards   *threeShards
		requests int32
	}{
		"small replies":    {&threeShards{}, 3},
		"slots have moved": {&threeShards{moved: 7}, 6},
		"large replies":    {&threeShards{padding: 100}, 9},
		"slow replies":     {&threeShards{delay: 100 * time.Microsecond}, 6},
	} {
		synctest.Test(t, func(t *testing.T) {
			surveyAll(t, c.shards.client())
			if got := c.shards.requests.Load(); got != c.requests {
				t.Errorf("%s: %d requests, want %d", name, got, c.requests)
			}
		})
	}
}

func TestSurveySkipsNoFailedSlot(t *testing.T) {
	shards := &threeShards{broken: 2000}
	s := Survey{Kind: 1, Body: func() []byte { return nil }, Result: func(grid.Slot, []byte) error { return nil }}
	if err := s.Run(t.Context(), shards.client()); err != error(errBroken) {
		t.Errorf("the error is %v", err)
	}
	s.Wanted = func(slot grid.Slot) bool { return slot != shards.broken }
	if err := s.Run(t.Context(), shards.client()); err != nil {
		t.Errorf("an unwanted slot was asked: %v", err)
	}
}

func FuzzSlotBatch(f *testing.F) {
	sample := slotBatch{kind: 1, body: []byte{0x90}, slots: []grid.Slot{0, 3, 4}}
	f.Add(sample.encode())
	f.Fuzz(func(t *testing.T, body []byte) {
		_, _ = sample.decodeReplies(body)
		reply, err := AnswerSlotBatch(oneShard{new(threeShards), 0}, clock.Real(), body, nil)
		if err != nil {
			return
		}
		b, _ := decodeSlotBatch(body)
		if _, err := b.decodeReplies(reply); err != nil {
			t.Errorf("the reply to %x: %v", body, err)
		}
	})
}
