package slot

import (
	"bytes"
	"math"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// writeKey adds a point under an idempotency key. The command passes through its log format.
func (s *crowdSlot) writeKey(t *testing.T, key byte) []byte {
	s.add.ID = grid.RequestID{Client: grid.ID{key}, Seq: 1, Low: 1, Life: grid.Lasting}
	in := pack.NewCursor(s.add.Append(nil))
	var c Command
	if err := c.Decode(&in); err != nil {
		t.Fatal(err)
	}
	return s.Apply(&s.turn, s.now, &c, nil)
}

func TestKeysLastSevenDays(t *testing.T) {
	s := newCrowdSlot(lastingLevel)
	s.writeKey(t, 1)
	s.lasting.evictOldest()
	first := s.writeKey(t, 2)

	s.Slot = gridtest.Recode(t, Decode, s.Clone())
	s.now = grid.LastingTime.Microseconds() - second
	s.runDue()

	s.lasting.evicted.count += ClientsMax
	s.lasting.live += RowsMax
	if got := s.writeKey(t, 3); code(got) != fault.ResourceExhausted || !bytes.Contains(got, []byte("idempotency")) {
		t.Errorf("a new key at the limit: %q", got)
	}
	if got := s.writeKey(t, 1); code(got) != fault.Aborted {
		t.Errorf("an evicted key: %q", got)
	}
	if got := s.writeKey(t, 2); !bytes.Equal(got, first) {
		t.Errorf("a retry: %q, want %q", got, first)
	}
	if got := s.write(4, 1, 1); code(got) != fault.OK {
		t.Errorf("a player's write while the keys are at their limit: %q", got)
	}
	s.lasting.evicted.count -= ClientsMax
	s.lasting.live -= RowsMax
	if got := score(t, s.Slot, "b", 1); got != 3 {
		t.Errorf("the score is %d, want 3", got)
	}

	for s.ExpiryDue() != math.MaxInt64 {
		s.now = s.ExpiryDue()
		s.runDue()
	}
	if left := s.Sizes().Requests; left != (grid.Size{}) {
		t.Errorf("%+v remain", left)
	}
}

// Below its level, a key must be stored as the last release stores it, and still be found afterwards.
func TestKeyFromBeforeTheLevelRose(t *testing.T) {
	s, old := newCrowdSlot(lastingLevel-1), newCrowdSlot(lastingLevel-1)
	s.writeKey(t, 1)
	old.write(1, 1, 1)
	if s.Digest() != old.Digest() {
		t.Error("the state differs from the last release's")
	}
	s.turn.FeatureLevel = lastingLevel
	s.writeKey(t, 1)
	if got := score(t, s.Slot, "b", 1); got != 1 {
		t.Errorf("the score is %d, want 1", got)
	}
}
