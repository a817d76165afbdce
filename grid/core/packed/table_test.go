package packed

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// model maps each key to its row.
type model map[string]string

// TestTableAgainstModel compares tables and their clones with maps, while they grow and shrink. It also checks that the
// strings that a table returned never change.
func TestTableAgainstModel(t *testing.T) {
	for seed := range uint64(48) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { runModel(t, seed) })
	}
}

func runModel(t *testing.T, seed uint64) {
	chance := rand.New(rand.NewPCG(seed, 0))
	keys := []int{3, 60, 1500}[seed%3]
	format := []string{"%04d", "a long common prefix %04d"}[seed/3%2]
	lengths := [][]int{{0, 1, 5}, {0, 30, 90, 127, 128}, {9, 9, 9, 700, pageBytes}, {20}}[seed/6%4]
	overwrites := seed >= 24
	tables, models := []*Table{{}}, []model{{}}
	var views, copies []string
	const steps = 4000
	for step := range steps {
		which := 0
		if chance.IntN(20) == 0 { // clones are tables too
			which = chance.IntN(len(tables))
		}
		x, m := tables[which], models[which]
		key := fmt.Sprintf(format, chance.IntN(keys))
		length := lengths[chance.IntN(len(lengths))]
		if chance.IntN(500) == 0 {
			length = 70_000 // beyond the range of an offset
		}
		value := strings.Repeat(string(rune('a'+step%26)), length)
		was, old := m[key], m[key]
		switch dice := chance.IntN(400); {
		case dice == 0:
			tables, models = append(tables, new(x.Clone())), append(models, maps.Clone(m))
		case dice == 1:
			*x = Table{}
			for _, row := range slices.Sorted(maps.Values(m)) {
				x.Append(row[:2], row[2:])
			}
			x.Trim()
		case chance.IntN(steps) < step:
			old = x.Delete(key)
			delete(m, key)
		case overwrites:
			x.Overwrite(key, value)
			m[key] = key + value
		default:
			old, m[key] = x.Set(key, value), key+value
		}
		got, found := x.Get(key)
		if old != was || found != (m[key] != "") || got != strings.TrimPrefix(m[key], key) {
			t.Fatalf("step %d, key %q: replaced %d bytes, want %d; has %d, %v",
				step, key, len(old), len(was), len(got), found)
		}
		if !overwrites {
			views, copies = append(views, got), append(copies, strings.Clone(got))
		}
		if step%200 == 0 {
			check(t, x, m, key[:chance.IntN(len(key)+1)])
		}
	}
	for i, x := range tables {
		check(t, x, models[i], "")
		for key := range models[i] {
			x.Delete(key)
		}
		if check(t, x, nil, ""); cap(x.pages) > 3 {
			t.Errorf("an empty table has room for %d pages", cap(x.pages))
		}
	}
	if !slices.Equal(views, copies) {
		t.Error("a returned string has changed")
	}
}

func check(t *testing.T, x *Table, m model, from string) {
	t.Helper()
	want := slices.Sorted(maps.Values(m))
	if size := len(strings.Join(want, "")); x.Len() != len(want) || x.Bytes() != int64(size) {
		t.Fatalf("%d rows of %d bytes, want %d of %d", x.Len(), x.Bytes(), len(want), size)
	}
	first, _ := slices.BinarySearch(want, from)
	want = want[first:]
	got := slices.Collect(func(yield func(string) bool) { x.Ascend(from, yield) })
	if !slices.Equal(got, want) || x.Seek(from) != append(want, "")[0] {
		t.Fatalf("the %d rows from %q differ from the model's %d", len(got), from, len(want))
	}
	for i, p := range x.pages {
		live := 0
		for _, row := range p.appendRows(nil) {
			live += cost(len(row))
		}
		if p.rows == 0 || int(p.live) != live || p.prefix != prefixOf(p.row(0)) {
			t.Fatalf("page %d has %d rows of %d bytes, and reports %d bytes and prefix %x",
				i, p.rows, live, p.live, p.prefix)
		}
	}
}

// TestMemoryFollowsTheRows checks the number and size of pages after filling a table, and after nearly emptying it.
func TestMemoryFollowsTheRows(t *testing.T) {
	var x Table
	weigh := func(when string) {
		size := 0
		for _, p := range x.pages {
			size += cap(p.b)
		}
		if size > 2*int(x.Bytes()) || len(x.pages) > x.Len()/15 {
			t.Errorf("%s: %d pages of %d bytes for %d rows of %d", when, len(x.pages), size, x.Len(), x.Bytes())
		}
	}
	order := rand.New(rand.NewPCG(1, 2)).Perm(20_000)
	for _, i := range order {
		x.Set(fmt.Sprintf("%08d", i), strings.Repeat("v", 72))
	}
	weigh("full")
	for _, i := range order[400:] {
		x.Delete(fmt.Sprintf("%08d", i))
	}
	weigh("nearly empty")
}
