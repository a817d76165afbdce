package job

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

const claimedAt = 7 * second

func noteOf(place uint64, piece string, last bool) []byte {
	return appendNoteCommand(nil, noteCommand{leaseID{1, claimedAt}, place, []byte(piece), last})
}

type command struct {
	kind grid.Kind
	body []byte
}

// sampleCommands returns commands that create a job whose history has one complete entry and one incomplete entry.
func sampleCommands() []command {
	plan := Plan{1, []string{BoardReset}, []Schedule{{"tidy", "@daily"}}}
	return []command{{kindPlan, plan.Append(nil)},
		{kindAdd, appendJob(nil, Job{Handler: BoardReset, Subject: "race", At: 5})},
		{kindClaim, []byte{0x91, 1}}, {kindNote, noteOf(0, "whole", true)},
		{kindNote, noteOf(0, "whole", true)}, {kindNote, noteOf(1, "torn", false)}}
}

func sample(t testing.TB) *Jobs {
	s := New()
	for _, c := range sampleCommands() {
		if _, err := s.Apply(&grid.Turn{Stamp: claimedAt}, c.kind, c.body, nil); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// TestHistory checks that a chunk of job history is stored once even if sent twice, and that the history's size is
// limited. When another runner claims the job, a partly stored history entry must be dropped. Clones of the state must
// not change.
func TestHistory(t *testing.T) {
	s := sample(t)
	frozen := s.Clone()
	before := string(gridtest.Encode(frozen))
	_, _ = s.claim(&grid.Turn{Stamp: claimedAt + lease.Microseconds()}, claimCommand{version: 1})
	w, _ := s.byID.Get(1)
	if w.claim = claimedAt; len(w.history) != 1 {
		t.Fatalf("the history is %q", w.history)
	}
	piece, place, err := strings.Repeat("x", pieceBytes), uint64(0), error(nil)
	for err == nil {
		place++
		_, err = s.Apply(&grid.Turn{}, kindNote, noteOf(place, piece, true), nil)
	}
	if err != errHistory || place != HistoryBytesMax/pieceBytes || string(gridtest.Encode(frozen)) != before {
		t.Errorf("piece %d: %v; or the clone has changed", place, err)
	}
}

func FuzzCommands(f *testing.F) {
	for _, c := range sampleCommands() {
		f.Add(uint16(c.kind), c.body)
	}
	f.Add(uint16(kindEnd), appendEndCommand(nil, endCommand{leaseID{1, claimedAt}, true, "no", 2, []byte("x"), true}))
	f.Fuzz(func(t *testing.T, kind uint16, body []byte) {
		s := sample(t)
		now := &grid.Turn{Stamp: 99 * second, FeatureLevel: stepLevel, Outbox: new(receipts)}
		_, _ = s.Apply(now, grid.Kind(kind), body, nil)
		_, _ = s.Query(grid.Kind(kind), body, nil)
		gridtest.Recode(t, Decode, s)
	})
}

func FuzzDecode(f *testing.F) {
	gridtest.FuzzDecode(f, Decode, func(_ *testing.T, s *Jobs) {
		s.Tick(&grid.Turn{Stamp: 1e15})
		_, _ = s.claim(&grid.Turn{Stamp: 1e15}, claimCommand{version: 1})
	}, New(), sample(f))
}

// TestTooManyWait checks that at level 2 a full queue drops and counts reset jobs, but accepts scheduled jobs.
func TestTooManyWait(t *testing.T) {
	s := sample(t)
	for range waitingLimit(2) + 1 {
		s.add(Job{Handler: BoardReset, Subject: "race", At: 5}, 2)
	}
	s.Tick(&grid.Turn{Stamp: s.Due()})
	if w, _ := s.byID.Get(s.timers[0].job); w == nil || w.Handler != Scheduled {
		t.Errorf("the schedule's job is %+v", w)
	}
	for _, stamp := range []int64{1e12, 2e12} { // claim the job twice, as if the first claim's reply were lost
		if c, _ := s.claim(&grid.Turn{Stamp: stamp}, claimCommand{version: 1}); c.dropped != 2 || s.dropped != 0 {
			t.Errorf("the claim tells of %d dropped jobs, want 2; %d are left to tell", c.dropped, s.dropped)
		}
	}
}

// TestManyResetsAreKept checks that at feature level 3, the queue accepts more leaderboard reset jobs than the limit of
// level 2.
func TestManyResetsAreKept(t *testing.T) {
	s, add, turn := sample(t), sampleCommands()[1], &grid.Turn{FeatureLevel: 3}
	for range waitingLimit(2) {
		if _, err := s.Apply(turn, add.kind, add.body, nil); err != nil {
			t.Fatal(err)
		}
	}
	if s = gridtest.Recode(t, Decode, s); s.dropped != 0 || s.byID.Len() != waitingLimit(2)+1 {
		t.Errorf("%d jobs wait, and %d were dropped", s.byID.Len(), s.dropped)
	}
}

// TestTurnsDoNotPileUp checks that a turn-based match has at most one TurnDue job queued, even after a restart. It also
// checks that TurnDue jobs are not added to a long queue.
func TestTurnsDoNotPileUp(t *testing.T) {
	s := New()
	add := func(want int) {
		t.Helper()
		if s.add(Job{Handler: TurnDue, Subject: "match", At: int64(s.last)}, 2); s.byID.Len() != want {
			t.Fatalf("there are %d jobs, want %d", s.byID.Len(), want)
		}
	}
	add(1)
	s = gridtest.Recode(t, Decode, s).Clone()
	add(1)
	_, _ = s.claim(&grid.Turn{Stamp: claimedAt}, claimCommand{version: 0})
	add(2)
	_, _ = s.claim(&grid.Turn{Stamp: claimedAt + lease.Microseconds()}, claimCommand{}) // claims the first job again
	add(2)
	for s = New(); s.byID.Len() < turnQueueMax; {
		s.add(Job{Handler: BoardReset, Subject: "race", At: 5}, 2)
	}
	add(turnQueueMax)
}
