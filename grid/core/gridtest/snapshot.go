package gridtest

import (
	"bytes"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// State is the state of a feature, or of a slot.
type State interface {
	Encode(e *pack.Encoder)
}

// Encode returns the snapshot encoding of s.
func Encode(s State) []byte { return stream(s.Encode) }

// Stream builds a snapshot from raw msgpack values.
func Stream(values ...[]byte) []byte {
	return stream(func(e *pack.Encoder) {
		for _, v := range values {
			e.End(append(e.Begin(), v...))
		}
	})
}

func stream(encode func(*pack.Encoder)) []byte {
	var out chunks
	e := pack.NewEncoder(&out)
	encode(e)
	if err := e.Flush(); err != nil {
		panic(err) // chunks.Write never fails
	}
	return bytes.Join(out, nil)
}

// chunks is an io.Writer that collects its input. A growing bytes.Buffer would copy a large state
// five times, which is slow under the race detector.
type chunks [][]byte

func (c *chunks) Write(b []byte) (int, error) {
	*c = append(*c, bytes.Clone(b))
	return len(b), nil
}

// Restore decodes a state from a snapshot and rejects trailing data.
func Restore[S State](decode func(*pack.Decoder) (S, error), data []byte) (S, error) {
	d := pack.NewDecoder(bytes.NewReader(data))
	s, err := decode(d)
	if err == nil {
		err = d.Done()
	}
	return s, err
}

// Recode encodes and decodes s, and returns the copy. If s has a Sizes method, the test fails
// unless s and the copy report the same sizes.
func Recode[S State](t TB, decode func(*pack.Decoder) (S, error), s S) S {
	t.Helper()
	got, err := Restore(decode, Encode(s))
	if err != nil {
		t.Fatal(err)
	}
	checkSizes(t, s, got)
	return got
}

func checkSizes(t TB, live, restored any) {
	t.Helper()
	type sized interface{ Sizes() (a, b grid.Size) }
	of, ok := live.(sized)
	if !ok {
		return
	}
	a, b := of.Sizes()
	if x, y := restored.(sized).Sizes(); a != x || b != y {
		t.Fatal("the state counts", a, b, "and what was restored", x, y)
	}
}

// TB is the interface shared by *testing.T and *rapid.T.
type TB interface {
	Helper()
	Fatal(args ...any)
}
