package slot

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
)

func TestCommandsChangeOnlyTheVersionsThatTheyReach(t *testing.T) {
	s := New()
	boards := featureSet(1) << (places[leaderboard.KindCreate>>8] - 1)
	sent := message{number: 1, kind: leaderboard.KindSubmit, body: submit("b", 1, 1).Body}
	for _, c := range []struct {
		*Command
		want featureSet
	}{
		{create("b", leaderboard.Incr), boards | linked},
		{&Command{Kind: KindDeliver, Body: sent.append(pack.AppendUint(pack.AppendArray(nil, 4), 9))}, boards | linked},
		{&Command{Kind: KindDue, Body: AppendDue(nil)}, 0},
		{&Command{Kind: KindAcknowledged, Body: AppendAcknowledged(nil, 1, 1)}, 0},
		{&Command{Kind: KindSweep, Body: new(Sweep).Append(nil)}, allFeatures},
	} {
		before := s.Clone()
		if s.Clone().Version() != before.Version() {
			t.Error("an unchanged slot has a new version")
		}
		s.Apply(&grid.Turn{}, 1, c.Command, nil)
		after := s.Clone()
		if after.Version() == before.Version() {
			t.Errorf("command %#x left the slot's version unchanged", c.Kind)
		}
		for i := range features.All {
			if changed := after.versions.numbers[i] != before.versions.numbers[i]; changed != (c.want&(1<<i) != 0) {
				t.Errorf("command %#x, feature %d: changed is %v", c.Kind, i, changed)
			}
		}
	}
}

// Checkpoints assume that a command modifies only its own feature and the features in the linked set. This test checks
// that all other features expose only known read-only methods through Slot and grid.Turn.
func TestUnlinkedFeaturesAreOnlyRead(t *testing.T) {
	if len(features.All) > 64 {
		t.Fatal("featureSet has too few bits")
	}
	safe := strings.Fields("Apply " + // recorded by Slot.touch
		"Announce Backlog Clone Due Encode Idle Last MayBeEvicted Nodes Pending Present Query Sizes " +
		"NextSeal Segments Swap SwapIdle")
	paths := []reflect.Type{reflect.TypeFor[*Slot]()}
	for _, f := range reflect.VisibleFields(reflect.TypeFor[grid.Turn]()) {
		if f.Type.Kind() == reflect.Interface {
			paths = append(paths, f.Type)
		}
	}
	for i, state := range empty {
		if state == nil || linked&(1<<i) != 0 {
			continue
		}
		for _, path := range paths {
			for method := range path.Methods() {
				name := method.Name
				if _, has := reflect.TypeOf(state).MethodByName(name); has && !slices.Contains(safe, name) {
					t.Errorf("other features can call %T.%s: add the feature to linked, or list the method here if "+
						"it changes nothing", state, name)
				}
			}
		}
	}
}
