package storage

import (
	"strings"
	"testing"
)

// A value that the previous release could not restore is refused until the upgrade is finalised.
func TestLargeValueNeedsFeatureLevel(t *testing.T) {
	value := []byte(`{"a":"` + strings.Repeat("x", oldValueBytesMax) + `"}`)
	for _, finalised := range []bool{false, true} {
		w := writer{func(uint64) bool { return finalised }}
		if err := w.checkValue(value, nil); (err == nil) != finalised {
			t.Errorf("finalised %v: got %v", finalised, err)
		}
	}
}
