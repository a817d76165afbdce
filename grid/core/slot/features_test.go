package slot

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/session"
)

// TestFeaturesAreApart checks that operation kinds and names are unique, since a duplicate would silently replace the
// original.
func TestFeaturesAreApart(t *testing.T) {
	owned, kinds, names := map[grid.Kind]bool{0: true}, map[grid.Kind]string{}, map[string]bool{}
	for i := range features.All {
		f := &features.All[i]
		if owned[f.Kinds] || f.Kinds&0xff != 0 {
			t.Errorf("Kinds %#04x: take a high byte that no other feature has", uint16(f.Kinds))
		}
		owned[f.Kinds] = true
		for _, op := range append(f.Ops(grid.Services{}), f.Internal...) {
			if op.Kind&0xff00 != f.Kinds {
				t.Errorf("%s (%#04x) is none of the feature's Kinds %#04x", op.Name, uint16(op.Kind), uint16(f.Kinds))
			}
			if kinds[op.Kind] != "" {
				t.Errorf("%s and %s are both %#04x", kinds[op.Kind], op.Name, uint16(op.Kind))
			}
			if names[op.Name] && !op.Kind.Internal() {
				t.Errorf("two requests are called %s", op.Name)
			}
			kinds[op.Kind], names[op.Name] = op.Name, true
		}
	}
}

// TestCommitsAreWrites checks that every operation with a Commit function has Op.Write set. Otherwise its requests
// would be sent to a slot as reads.
func TestCommitsAreWrites(t *testing.T) {
	for _, op := range Ops(new(grid.Services)) {
		if op.Commit != nil && !op.Write {
			t.Errorf("%s is committed, and no write: set Op.Write", op.Name)
		}
	}
}

func TestDemands(t *testing.T) {
	d := Demands()
	for kind, want := range map[grid.Kind]gate.Demand{
		leaderboard.KindSubmit: gate.Grows, leaderboard.KindCreate: gate.Grows,
		leaderboard.KindDelete: gate.Frees, leaderboard.KindRemove: gate.Frees,
		chat.KindSend: gate.Grows, chat.KindRemove: gate.Frees,
		session.KindTrack: gate.Grows, session.KindUntrack: gate.Frees,
		session.KindOpen: gate.Enters, session.KindDetach: gate.Frees,
	} {
		if got := d[kind]; got != want {
			t.Errorf("kind %#x: demand %d, want %d", kind, got, want)
		}
	}
}
