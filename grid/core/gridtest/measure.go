package gridtest

import (
	"bytes"
	"io"
	"runtime"
	"testing"

	"github.com/thronggrid/throng/grid/pack"
)

// Measure runs f b.N times and reports thread CPU time per call, which other load on the machine
// does not affect.
func Measure(b *testing.B, f func()) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	b.ReportAllocs()
	b.ResetTimer()
	from := cpu()
	for range b.N {
		f()
	}
	b.ReportMetric(float64(cpu()-from)/float64(b.N), "cpu-ns/op")
}

// Heap returns the size of the live heap in bytes.
func Heap() float64 { return float64(live().HeapAlloc) }

// Objects returns the number of live objects on the heap.
func Objects() float64 { return float64(live().HeapObjects) }

func live() (m runtime.MemStats) {
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&m)
	return m
}

// MeasureSnapshot measures encoding a state, and decoding it.
func MeasureSnapshot[S State](b *testing.B, decode func(*pack.Decoder) (S, error), s S) {
	b.Run("encode", func(b *testing.B) {
		Measure(b, func() {
			e := pack.NewEncoder(io.Discard)
			s.Encode(e)
			if err := e.Flush(); err != nil {
				b.Fatal(err)
			}
		})
	})
	data := Encode(s)
	b.Run("decode", func(b *testing.B) {
		Measure(b, func() {
			if _, err := decode(pack.NewDecoder(bytes.NewReader(data))); err != nil {
				b.Fatal(err)
			}
		})
	})
}
