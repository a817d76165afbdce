package heap

import (
	"reflect"
	"strings"
	"testing"
)

func TestSize(t *testing.T) {
	type foreign struct{ text string }
	text, cycle := strings.Repeat("x", 10_000), make([]any, 1)
	cycle[0] = cycle
	follow := func(t reflect.Type) bool { return t != reflect.TypeFor[foreign]() }
	for name, c := range map[string]struct {
		root      any
		kilobytes int
	}{
		"shared string":   {[]string{text[:100], text, text}, 10},
		"map":             {map[string]any{text: strings.Clone(text)}, 20},
		"unused capacity": {make([]int32, 0, 1000), 4},
		"cycle":           {cycle, 0},
		"foreign struct":  {&foreign{text}, 0},
	} {
		if got := Size(c.root, 1<<20, follow, func() {}); got/1000 != c.kilobytes {
			t.Errorf("%s: %d bytes, want %d kB", name, got, c.kilobytes)
		}
	}
}
