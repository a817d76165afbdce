package spool

import (
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/snappy"
)

// Sorting works with more runs than one merge takes, with shared key prefixes, and with pairs larger than a block.
func TestSort(t *testing.T) {
	dir := t.TempDir()
	file, err := Create(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	s, random := file.NewSorter(), rand.New(rand.NewPCG(1, 2))
	var want []string
	for i := range 20 * 3 * mergeWidth {
		key, value := fmt.Sprint(strings.Repeat("\x00", random.IntN(12)), random.Uint64()), fmt.Sprint(i)
		if i%1000 == 0 {
			value = strings.Repeat("x", 2*blockBytes)
		}
		s.Add([]byte(key), []byte(value))
		if want = append(want, key+" "+value); i%20 == 0 && s.Spill() != nil {
			t.Fatal("Spill failed")
		}
	}
	slices.Sort(want)
	for range 2 {
		var got []string
		err := s.Each(func(key, value []byte) error { got = append(got, string(key)+" "+string(value)); return nil })
		if err != nil || !slices.Equal(got, want) || len(s.runs) > mergeWidth {
			t.Fatalf("got %d of %d pairs from %d runs, or a wrong order: %v", len(got), len(want), len(s.runs), err)
		}
	}
	if left, _ := os.ReadDir(dir); len(left) > 0 && runtime.GOOS != "windows" {
		t.Errorf("a crash would leave %v behind", left)
	}
	file.Close()
	if s.Add([]byte("k"), nil); s.Spill() == nil {
		t.Error("a failed write was not reported")
	}
}

// A block yields a pair or an error, so a damaged manifest is never taken for an empty one.
func FuzzReader(f *testing.F) {
	f.Add([]byte(nil))
	f.Add(snappy.Encode(nil, []byte("\xc4\x01k\xc4\x01v")))
	f.Fuzz(func(t *testing.T, block []byte) {
		r, pairs := NewReader(1, func(int) ([]byte, error) { return block, nil }), 0
		for r.Next() {
			pairs++
		}
		if pairs == 0 && r.Err == nil {
			t.Error("neither a pair nor an error")
		}
	})
}
