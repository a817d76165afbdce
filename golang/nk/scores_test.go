package nk

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// unfinalised acts as a cluster whose upgrade is not finalised.
type unfinalised struct{ grid.Calls }

func (unfinalised) AtLevel(level uint64) bool { return level < leaderboard.SubmitRecord.Since }

func TestRecordSubmit(t *testing.T) {
	for _, isFinalised := range []bool{true, false} {
		w, ctx := newWorld(t), t.Context()
		if !isFinalised {
			w.calls.Calls = unfinalised{w.calls.Calls}
		}
		if err := w.create(1); err != nil {
			t.Fatal(err)
		}
		for i, c := range []struct {
			owner           byte
			score, subscore int64
			rank            int64
		}{{1, 500, 1, 1}, {3, 500, 1, 2}, {2, 500, 1, 3}, {3, 5, 99, 2}} {
			r, err := w.LeaderboardRecordSubmit(ctx, "b", grid.ID{c.owner}.String(), "", c.score, c.subscore, nil, nil)
			if err != nil || r.Rank != c.rank || r.Score != 500 || r.Subscore != 1 {
				t.Errorf("finalised %v, submit %d: %v, %v", isFinalised, i, r, err)
			}
		}
		err := w.TournamentCreateStriped(ctx, "cup", false, "desc", "best", "", nil, "", "", 0, 0, 0, 600, 0, 0,
			false, true, 1)
		if err != nil {
			t.Fatal(err)
		}
		_, err = w.TournamentRecordSubmit(ctx, "cup", grid.ID{1}.String(), "", 1, 0, nil, nil)
		if (err == nil) != isFinalised {
			t.Errorf("finalised %v, tournament: %v", isFinalised, err)
		}
	}
}
