package account

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/pack"
)

// TestTableAgainstMap compares a table with a map under random updates, restores and clones.
func TestTableAgainstMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var x, frozen table
		model, then := map[string]string{}, map[string]string{}
		keys := rapid.SampledFrom([]int{3, 40, 400}).Draw(t, "keys")
		for range rapid.IntRange(1, 3*keys).Draw(t, "steps") {
			key := fmt.Sprintf("%03d", rapid.IntRange(0, keys-1).Draw(t, "key"))
			value := strings.Repeat("v", rapid.SampledFrom([]int{0, 1, 30, 90, 5000}).Draw(t, "length"))
			if rapid.IntRange(0, 20).Draw(t, "clone") == 0 {
				frozen, then = x.clone(), maps.Clone(model)
			}
			x.set(key, value)
			if model[key] = value; value == "" {
				delete(model, key)
			}
			if got, found := x.get(key); got != value || found != (value != "") {
				t.Fatalf("%q has %d bytes, %v, want %d", key, len(got), found, len(value))
			}
		}
		check(t, &x, model)
		check(t, &frozen, then)
		var again table
		d := pack.NewDecoder(bytes.NewReader(gridtest.Encode(state{&x})))
		if err := again.decode(d, uint64(x.rows.Len()), func(string) int { return 3 }, nil); err != nil {
			t.Fatal(err)
		}
		check(t, &again, model)
	})
}

type state struct{ *table }

func (s state) Encode(e *pack.Encoder) { s.encode(e) }

func check(t *rapid.T, x *table, model map[string]string) {
	t.Helper()
	var rows, want []string
	size := 0
	x.all(func(row string) bool { rows = append(rows, row); return true })
	for key, value := range model {
		want = append(want, key+value)
		size += len(key) + len(value)
	}
	slices.Sort(want)
	if !slices.Equal(rows, want) || x.rows.Len() != len(want) || x.rows.Bytes() != int64(size) {
		t.Fatalf("%d rows of %d bytes, want %d of %d", x.rows.Len(), x.rows.Bytes(), len(want), size)
	}
}
