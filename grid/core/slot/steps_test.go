package slot

import (
	"bytes"
	"math"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// writeStep adds a point as a step's first write. The command passes through its log format.
func (s *crowdSlot) writeStep(t *testing.T, step byte) []byte {
	s.add.ID = grid.RequestID{Client: grid.ID{step}, Seq: 1, Low: 1, Life: grid.OfStep}
	in := pack.NewCursor(s.add.Append(nil))
	var c Command
	if err := c.Decode(&in); err != nil {
		t.Fatal(err)
	}
	return s.Apply(&s.turn, s.now, &c, nil)
}

func (s *crowdSlot) forgetStep(step byte) []byte {
	c := Command{Kind: kindForgetSteps, Body: appendClientList(nil, clientList{[]grid.ID{{step}}})}
	return s.Apply(&s.turn, s.now, &c, nil)
}

// A reshard moves a slot as a snapshot, followed by commands in their log format.
func TestStepIDsOutlastTimeCrowdsAndSnapshots(t *testing.T) {
	s := newCrowdSlot(grid.StepIDsLevel)
	first := s.writeStep(t, 1)
	s.Slot = gridtest.Recode(t, Decode, s.Clone())
	s.now = (365 * 24 * time.Hour).Microseconds()
	s.runDue()

	s.steps.live += RowsMax
	if got := s.writeStep(t, 2); code(got) != fault.ResourceExhausted {
		t.Errorf("a new step at the limit: %q", got)
	}
	s.steps.live -= RowsMax
	if got := s.writeStep(t, 1); !bytes.Equal(got, first) {
		t.Errorf("a resend: %q, want %q", got, first)
	}

	s.forgetStep(1)
	s.Slot = gridtest.Recode(t, Decode, s.Clone())
	s.now += RowLife - second
	s.runDue()
	if got := s.writeStep(t, 1); code(got) != fault.Aborted {
		t.Errorf("a late attempt of a step that has ended: %q", got)
	}
	if got := score(t, s.Slot, "b", 1); got != 1 {
		t.Errorf("the score is %d, want 1", got)
	}
	for s.ExpiryDue() != math.MaxInt64 {
		s.now = s.ExpiryDue()
		s.runDue()
	}
	if left := s.Sizes().Requests; left != (grid.Size{}) {
		t.Errorf("%+v remain", left)
	}
}

func TestStepIDsBelowTheirLevel(t *testing.T) {
	s, old := newCrowdSlot(grid.StepIDsLevel-1), newCrowdSlot(grid.StepIDsLevel-1)
	s.writeStep(t, 1)
	old.write(1, 1, 1)
	if s.Digest() != old.Digest() {
		t.Error("the state differs from the last release's")
	}
	if got := s.forgetStep(1); !bytes.Equal(got, appendError(nil, unknownKind(kindForgetSteps))) {
		t.Errorf("got %q", got)
	}
	s.turn.FeatureLevel = grid.StepIDsLevel
	s.writeStep(t, 1)
	if got := score(t, s.Slot, "b", 1); got != 1 {
		t.Errorf("the score is %d, want 1", got)
	}
}
