package presence

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

// TestLevelOneHasNoNames checks that usernames and display names are not stored at feature level 1, to match replicas
// running the older release.
func TestLevelOneHasNoNames(t *testing.T) {
	r := EnterRequest{Key: room("hall"), Session: session(1), User: person(1), HasStatus: true}
	want := New()
	if _, _, err := do(want, KindEnter, &r); err != nil {
		t.Fatal(err)
	}
	r.Names = grid.Names{Username: "Ada", DisplayName: "A"}
	got := New()
	if _, err := got.Apply(&grid.Turn{FeatureLevel: 1}, KindEnter, bodyOf(&r), nil); err != nil {
		t.Fatal(err)
	}
	if string(gridtest.Encode(got)) != string(gridtest.Encode(want)) {
		t.Error("there is a name in the state")
	}
}

func TestTextHoldsTheLongestNames(t *testing.T) {
	want := grid.Names{Username: strings.Repeat("🦊", grid.NameBytesMax),
		DisplayName: strings.Repeat("🦉", grid.TextCharactersMax)}
	if got, status := textOf(nil, want, "idle", true).cut(); want.Check() != nil || got != want || status != "idle" {
		t.Errorf("got %v and %q", got, status)
	}
}
