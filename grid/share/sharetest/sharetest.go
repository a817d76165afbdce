// Package sharetest generates random values for the tests of shared state.
package sharetest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/share"
)

// Random is a seeded generator.
type Random interface {
	IntN(n int) int
	Shuffle(n int, swap func(i, j int))
}

// keys has the keys that a language might treat specially.
var keys = []string{"x", "y", "", "__proto__", "constructor", "length", "7", "3", "é\"\n",
	"\ufeff😀"}

// Change returns a random variation of a decoded JSON value, which it does not modify. Numbers have
// at most two decimals. There are no empty arrays, which Lua cannot represent, and no nulls.
func Change(r Random, v any, depth int) any {
	if r.IntN(12) == 0 {
		v = nil
	}
	switch v := v.(type) {
	case map[string]any:
		v = maps.Clone(v)
		delete(v, keys[r.IntN(len(keys))])
		for range r.IntN(5) {
			key := keys[r.IntN(len(keys))]
			v[key] = Change(r, v[key], depth-1)
		}
		return v
	case []any:
		v = append(slices.Clone(v), 1.0, false)[:max(1, len(v)-2+r.IntN(5))]
		i := r.IntN(len(v))
		v[i] = Change(r, v[i], depth-1)
		return v
	}
	if depth > 0 && r.IntN(4) > 0 {
		return Change(r, []any{map[string]any{}, map[string]any{}, []any{}}[r.IntN(3)], depth)
	}
	return []any{true, false, keys[r.IntN(len(keys))], float64(r.IntN(2e6)-1e6) / 100,
		float64(r.IntN(9)), 1.8e12 + float64(r.IntN(9)), 1e300}[r.IntN(7)]
}

// JSON encodes a decoded JSON value, sometimes with the keys of an object in random order.
func JSON(r Random, v any) []byte {
	object, is := v.(map[string]any)
	if !is {
		text, _ := json.Marshal(v)
		return text
	}
	var all [][]byte
	for _, key := range slices.Sorted(maps.Keys(object)) {
		all = append(all, fmt.Appendf(nil, "%s:%s", JSON(r, key), JSON(r, object[key])))
	}
	if r.IntN(3) == 0 {
		r.Shuffle(len(all), reflect.Swapper(all))
	}
	return fmt.Appendf(nil, "{%s}", bytes.Join(all, []byte(",")))
}

// Seen runs a handler's share callback for the user with the zero ID. It returns that user's parts
// as JSON followed by any warning, or the text of the error.
func Seen(collect func(*share.Parts) error) string {
	h := share.NewHub(share.Options{Decimals: share.Exact,
		Send: func(int64, []byte, []grid.SessionID) {}})
	h.Join(1, grid.ID{})
	if err := h.Tick(0, 0, false, collect); err != nil {
		return err.Error()
	}
	if warning := h.Warning(); warning != nil {
		return fmt.Sprintf("%s; %v", h.JSON(grid.ID{}), warning)
	}
	return string(h.JSON(grid.ID{}))
}
