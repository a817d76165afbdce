package tunnel

import (
	"bytes"
	"testing"
)

// FuzzScan checks that re-encoding the scanned frames reproduces the consumed input.
func FuzzScan(f *testing.F) {
	two := appendFrame(appendFrame(nil, opOpen, 7), opData, 7, []byte("he"), []byte("llo"))
	for n := range len(two) + 1 {
		f.Add(two[:n])
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		var again []byte
		used := scan(b, func(op byte, id uint32, payload []byte) { again = appendFrame(again, op, id, payload) })
		if !bytes.Equal(again, b[:used]) || bytes.Equal(b, two) && used != len(two) {
			t.Errorf("scanned %x from %x", again, b)
		}
	})
}
