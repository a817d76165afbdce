package agedgame

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/bench/runner"
)

func TestEachPlayerHasRecordsFromSignUp(t *testing.T) {
	for _, accounts := range []int{1, 100, 729, 5003} {
		g := New(1, accounts)
		records := 0
		for day := range g.Days {
			from, to := g.entrants(day)
			records += len(Boards()) * (to - from)
			for player := from; player < to; player++ {
				age := g.end(day) - g.created(player)/1e6
				if age <= 0 || age > daysPlayed*daySeconds {
					t.Fatalf("of %d players, %d has a record %d s after signing up", accounts, player, age)
				}
			}
		}
		if records != 10*accounts || records != g.Records() {
			t.Errorf("%d accounts have %d records, and Records returns %d", accounts, records, g.Records())
		}
	}
}

// Verify accepts the game that was written, and finds each kind of data of other games missing.
func TestVerify(t *testing.T) {
	_, err := runner.Do(t.Context(), t.Name(), small.Config(t), func(ctx context.Context, r *runner.Runner) error {
		r.Config.Admin = true
		program.Must(t, r.Start(ctx))
		g := New(1, 300)
		g.Days = 10
		program.Must(t, g.Write(ctx, r.Server))
		wrong, err := g.Verify(ctx, r.Server)
		if err != nil || len(wrong) > 0 {
			t.Errorf("the written game differs: %q, %v", wrong, err)
		}
		later := *g
		later.Reset = g.Reset.UTC().AddDate(0, 0, 1)
		larger := *g
		larger.Accounts *= 2
		reseeded := *g
		reseeded.Seed++
		for other, findings := range map[*Game][]string{
			&later:    {"account ", "day 9 of daily-arena is missing", "chat 0 has"},
			&larger:   {"records, not"},
			&reseeded: {"account ", "at rank 1", "logged in as"},
		} {
			wrong, err := other.Verify(ctx, r.Server)
			program.Must(t, err)
			for _, finding := range findings {
				if !slices.ContainsFunc(wrong, func(text string) bool { return strings.Contains(text, finding) }) {
					t.Errorf("%+v: %q is not among %d findings", other, finding, len(wrong))
				}
			}
		}
		return nil
	})
	program.Must(t, err)
}
