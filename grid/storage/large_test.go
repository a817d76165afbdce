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
		level := map[bool]uint64{false: largeValueLevel - 1, true: largeValueLevel}[finalised]
		w := writer{&grid.Services{FeatureLevel: func() uint64 { return level }}}
		if err := w.checkValue(value, nil); (err == nil) != finalised {
			t.Errorf("finalised %v: got %v", finalised, err)
		}
	}
}
