package shard

import (
	"reflect"
	"slices"
	"testing"

	"github.com/cespare/xxhash/v2"
	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
)

// checkEven checks that every shard has the mean number of slots, rounded down or up.
func checkEven(t interface{ Fatalf(string, ...any) }, table *Table) {
	n := table.Shards()
	count := make([]int, n)
	for s := range grid.Slot(grid.Slots) {
		count[table.Shard(s)]++
	}
	up := (grid.Slots + n - 1) / n
	if mean := float64(grid.Slots) / float64(n); n <= 226 && float64(up) > 1.05*mean {
		t.Fatalf("%d shards: %d slots are more than 5 %% above the mean", n, up)
	}
	for i, c := range count {
		if c < grid.Slots/n || c > up {
			t.Fatalf("%d shards: shard %d has %d slots", n, i, c)
		}
	}
}

// checkGrown verifies that a new shard gets its share and that no other slots move.
func checkGrown(t interface{ Fatalf(string, ...any) }, from, to *Table) {
	n, moved := from.Shards(), 0
	if to.Shards() != n+1 || to.Version != from.Version+1 {
		t.Fatalf("%d shards of version %d became %d of %d", n, from.Version, to.Shards(), to.Version)
	}
	for s := range grid.Slot(grid.Slots) {
		if to.Shard(s) == from.Shard(s) {
			continue
		}
		moved++
		if to.Shard(s) != n {
			t.Fatalf("%d shards and one more: slot %d moved to shard %d", n, s, to.Shard(s))
		}
	}
	if moved != grid.Slots/(n+1) {
		t.Fatalf("%d shards and one more: %d slots moved", n, moved)
	}
}

// grow returns the next version of a table, with one shard more.
func grow(t *Table) *Table {
	grown := *t
	grown.Version++
	grown.addShard()
	return &grown
}

func TestTableGrowsEvenly(t *testing.T) {
	last := ShardsMax
	if testing.Short() {
		last = 300
	}
	table := NewTable(1)
	for table.Shards() < last {
		checkEven(t, table)
		grown := grow(table)
		checkGrown(t, table, grown)
		table = grown
	}
	checkEven(t, table)
}

func TestTableIsTheSameHoweverItGrew(t *testing.T) {
	grown := NewTable(1)
	for n := 1; n <= 40; n++ {
		table := NewTable(n)
		if table.owner != grown.owner || table.Version != 1 {
			t.Fatalf("a table of %d shards differs from one that grew to as many", n)
		}
		got, err := DecodeTable(grown.Append(nil))
		if err != nil || !reflect.DeepEqual(got, grown) {
			t.Fatalf("%d shards: decoded another table (%v)", n, err)
		}
		grown = grow(grown)
	}
}

// TestTableNeverChanges pins the slot assignment. Tables are stored on disk, so every release must compute the same
// ones.
func TestTableNeverChanges(t *testing.T) {
	for n, want := range map[int]uint64{
		2: 0x7a178ba56f45bc88, 3: 0xc426fed3cfae6f6c, 64: 0xdc5fe8503ab2266c, 257: 0x5d724ee689deb682,
	} {
		if got := xxhash.Sum64(NewTable(n).Append(nil)); got != want {
			t.Errorf("a table of %d shards has the digest %#x, not %#x any more", n, got, want)
		}
	}
}

// TestRangesGrow checks that tables with contiguous slot ranges, which older releases stored, also grow evenly.
func TestRangesGrow(t *testing.T) {
	for n := 1; n < 100; n++ {
		ranges := &Table{Version: 1, shards: n}
		for s := range ranges.owner {
			ranges.owner[s] = uint16(s * n / grid.Slots)
		}
		checkEven(t, ranges)
		grown := grow(ranges)
		checkGrown(t, ranges, grown)
		checkEven(t, grown)
	}
}
func FuzzDecodeTable(f *testing.F) {
	f.Add(NewTable(3).Append(nil))
	f.Add([]byte{0x93, 1, 1, 0xdd, 0xff, 0xff, 0xff, 0xff})
	f.Fuzz(func(t *testing.T, b []byte) {
		table, err := DecodeTable(b)
		if err != nil {
			return
		}
		for s := range grid.Slot(grid.Slots) {
			if table.Shard(s) >= table.Shards() {
				t.Fatalf("slot %d is given to shard %d of %d", s, table.Shard(s), table.Shards())
			}
		}
	})
}

// TestSpread checks that each chosen shard gets an equal share, and that as few slots as possible move.
func TestSpread(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		table := NewTable(rapid.IntRange(1, 12).Draw(t, "shards"))
		for range 3 {
			var over []int
			add := rapid.IntRange(0, 3).Draw(t, "add")
			for i := range table.Shards() + add {
				if i == 0 || rapid.IntRange(0, 3).Draw(t, "serves") > 0 {
					over = append(over, i)
				}
			}
			had, has := make([]int, table.Shards()+add), make([]int, table.Shards()+add)
			for s := range grid.Slot(grid.Slots) {
				had[table.Shard(s)]++
			}
			table = table.Reshard(1, add, nil)
			all := table.Spread(over)
			next := *table
			for _, d := range all {
				next.owner[d.Slot] = uint16(d.To)
			}
			table = &next
			for s := range grid.Slot(grid.Slots) {
				has[table.Shard(s)]++
			}
			few, share := 0, grid.Slots/len(over)
			for i, n := range has {
				if serves := slices.Contains(over, i); !serves && n > 0 || serves && (n < share || n > share+1) {
					t.Fatalf("shard %d of %v has %d slots", i, over, n)
				}
				few += max(0, n-had[i])
			}
			if len(all) != few {
				t.Fatalf("%d slots moved, and %d had to", len(all), few)
			}
		}
	})
}

func TestMovedSince(t *testing.T) {
	was := NewTable(3)
	for _, now := range []*Table{was, NewTable(4), NewTable(1)} {
		want := grid.SlotsWhere(func(s grid.Slot) bool { return was.Shard(s) != now.Shard(s) })
		if *now.MovedSince(was) != *want {
			t.Errorf("the wrong slots have moved on the way to %d shards", now.Shards())
		}
	}
	if *was.MovedSince(nil) != *grid.EverySlot() {
		t.Error("not all slots are new in the first table")
	}
}
