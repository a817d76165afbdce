package catalog

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/pack"
)

func told(e Entry, listed bool) []byte {
	return pack.AppendBool(e.Append(pack.AppendArray(nil, 2)), listed)
}

func all() *Search { return &Search{CategoryMax: 127, EndMax: Never, Limit: 100} }

func sample() *Catalog {
	c := New()
	c.entries.Set(Entry{"cup", 5, 9, 1})
	c.entries.Set(Entry{"league", 5, 0, 2})
	return c
}

func TestModel(t *testing.T) {
	dice := rand.New(rand.NewPCG(1, 2))
	c, model := New(), []Entry{}
	for range 500 {
		clone, was := c.Clone(), gridtest.Encode(c)
		e, listed := Entry{"ab"[dice.IntN(2):], dice.Int64N(3), 5 * dice.Int64N(3), dice.IntN(2)}, dice.IntN(2) == 0
		if _, err := c.Apply(new(grid.Turn), KindTell, told(e, listed), nil); err != nil {
			t.Fatal(err)
		}
		if model = slices.DeleteFunc(model, func(x Entry) bool { return x == e }); listed {
			model = slices.Insert(model, len(slices.DeleteFunc(slices.Clone(model), e.before)), e)
		}
		want := pack.AppendArray(nil, len(model))
		for _, e := range model {
			want = e.Append(want)
		}
		c = gridtest.Recode(t, Decode, c)
		got, err := c.Query(kindSearch, appendSearch(nil, *all()), nil)
		if err != nil || !bytes.Equal(got, want) || !bytes.Equal(gridtest.Encode(clone), was) {
			t.Fatalf("%x, %v: want %+v, and the clone as it was", got, err, model)
		}
	}
}

// TestFinishedTournamentsMakeRoom checks that a large catalog drops the tournaments that ended first, also after a
// restore, and never drops a running or endless one.
func TestFinishedTournamentsMakeRoom(t *testing.T) {
	c := sample()
	endless, first, second := Entry{"league", 5, 0, 2}, Entry{"cup", 5, 9, 1}, Entry{"open", 1, 10, 1}
	fill := func(size int) {
		for c.entries.Len() < size {
			c.add(Entry{"running", int64(c.entries.Len()), 1e9, 0})
		}
	}
	c.add(second)
	fill(FinishedMax)
	c = gridtest.Recode(t, Decode, c)
	has := func(e Entry) bool { _, found := c.entries.Get(e); return found }
	add := func(name string, level uint64) bool {
		_, err := c.Apply(&grid.Turn{FeatureLevel: level, Stamp: 10e6}, KindTell, told(Entry{Name: name}, true), nil)
		return err == nil && has(Entry{Name: name})
	}
	if add("a", 2) || !has(first) {
		t.Error("level 2 must reject the tournament and keep the others")
	}
	if !add("a", 3) || has(first) || !has(second) {
		t.Error("a new tournament must displace only the one that ended first")
	}
	if !add("b", 3) || !add("c", 3) || has(second) || !has(endless) || c.entries.Len() != FinishedMax+1 {
		t.Errorf("%d are listed: the catalog must grow once no finished tournament is left", c.entries.Len())
	}
	if fill(EntriesMax); add("d", 3) {
		t.Error("the catalog grew beyond EntriesMax")
	}
}

// FuzzApply runs arbitrary commands and queries.
func FuzzApply(f *testing.F) {
	f.Add(told(Entry{"cup", 5, 9, 1}, false))
	f.Add(appendSearch(nil, *all()))
	skip := func(in *pack.Cursor) error { in.Skip(); return in.Err() }
	f.Fuzz(func(t *testing.T, body []byte) {
		c := sample()
		out, err := c.Query(kindSearch, body, []byte(gridtest.Before))
		gridtest.CheckReply(t, out, err, skip)
		out, err = c.Apply(new(grid.Turn), KindTell, body, []byte(gridtest.Before))
		gridtest.CheckReply(t, out, err, skip)
		gridtest.Recode(t, Decode, c)
	})
}

// FuzzDecode decodes arbitrary snapshots.
func FuzzDecode(f *testing.F) {
	gridtest.FuzzDecode(f, Decode, func(_ *testing.T, c *Catalog) { c.entries.PopMin() }, New(), sample())
}
