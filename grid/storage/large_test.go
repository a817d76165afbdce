package storage

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
)

// A value that the previous release could not restore is refused until the upgrade is finalised.
func TestLargeValueNeedsFeatureLevel(t *testing.T) {
	value := []byte(`{"a":"` + strings.Repeat("x", oldValueBytesMax) + `"}`)
	for _, finalised := range []bool{false, true} {
		w := writer{&grid.Services{FeatureLevel: func() uint64 { return map[bool]uint64{false: 2, true: 3}[finalised] }}}
		if err := w.checkValue(value, nil); (err == nil) != finalised {
			t.Errorf("finalised %v: got %v", finalised, err)
		}
	}
}
