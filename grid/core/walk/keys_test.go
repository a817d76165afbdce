package walk_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/walk"
)

// keySlots is a fake grid.Calls whose slots each hold a set of keys.
type keySlots struct {
	grid.Calls
	of [grid.Slots]btree.Map[string, bool]
}

func (s *keySlots) Query(_ context.Context, at grid.Slot, _ grid.Kind, body []byte) ([]byte, error) {
	return walk.AppendKeys(nil, body, &s.of[at])
}

func TestKeys(t *testing.T) {
	var s keySlots
	for i := range 300 {
		s.of[i%7*500].Set(fmt.Sprintf("%03d", i), true)
	}
	for want, r := range map[string]walk.KeyRange{
		"[000 001]":     {Limit: 2},
		"[150 151 152]": {Prefix: "15", Limit: 3},
		"[158 159]":     {Prefix: "15", After: "157", Limit: 3},
		"[]":            {After: "299", Limit: 1},
	} {
		if got, err := walk.Keys(t.Context(), &s, 1, r); err != nil || fmt.Sprint(got) != want {
			t.Errorf("%+v: got %v, %v, want %s", r, got, err, want)
		}
	}
}

func FuzzAppendKeys(f *testing.F) {
	f.Add([]byte("\x94\x01\xc4\x01a\xc4\x00\xc4\x00"))
	var m btree.Map[string, bool]
	m.Set("ab", true)
	f.Fuzz(func(_ *testing.T, query []byte) { _, _ = walk.AppendKeys(nil, query, &m) })
}
