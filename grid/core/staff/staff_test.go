package staff

import (
	"bytes"
	"context"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// local serves the documents' commands and queries without a node.
type local struct {
	grid.Calls
	state *documents
	now   int64
}

func (l *local) Command(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	return l.state.Apply(&grid.Turn{Stamp: l.now}, kind, body, nil)
}

func (l *local) Query(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	return l.state.Query(kind, body, nil)
}

func restore(s *documents) (*documents, error) {
	var b bytes.Buffer
	e := pack.NewEncoder(&b)
	s.Clone().Encode(e)
	e.Flush()
	return decodeDocuments(pack.NewDecoder(&b))
}

// The documents behave like a map with compare-and-swap, also across snapshots.
func TestModel(t *testing.T) {
	keys, values := []string{"a", "ab", "b"}, rapid.SampledFrom([]string{"", "1", "22"})
	rapid.Check(t, func(t *rapid.T) {
		l, model := &local{state: &documents{}}, map[string]string{}
		for range 10 {
			old, d := values.Draw(t, "old"), Document{Key: rapid.SampledFrom(keys).Draw(t, "key")}
			d.Value = values.Draw(t, "new")
			err := Swap(t.Context(), l, old, d)
			if (err == nil) != (model[d.Key] == old) {
				t.Fatalf("swap %q for %v in %v: %v", old, d, model, err)
			} else if err == nil {
				model[d.Key] = d.Value
			}
			if l.state, err = restore(l.state); err != nil {
				t.Fatal(err)
			}
			for _, key := range keys {
				if got, err := Get(t.Context(), l, key); got != model[key] || err != nil {
					t.Fatalf("%s is %q, want %q: %v", key, got, model[key], err)
				}
			}
		}
	})
}

func TestExpiredDocumentsMakeRoom(t *testing.T) {
	l := &local{state: &documents{}}
	for n := range DocumentsMax {
		l.state.set(Document{Key: strconv.Itoa(n), Value: "x", Expires: int64(n % 2)})
	}
	d := Document{Key: "new", Value: "x"}
	if err := Swap(t.Context(), l, "", d); fault.CodeOf(err) != fault.ResourceExhausted {
		t.Errorf("at the limit: %v", err)
	}
	l.now = 2
	if err := Swap(t.Context(), l, "", d); err != nil || l.state.byKey.Len() != DocumentsMax/2+1 {
		t.Errorf("%d documents after half have expired: %v", l.state.byKey.Len(), err)
	}
}

func FuzzDocuments(f *testing.F) {
	f.Add([]byte("\x92\xa0\x93\xa1k\xa1v\x00"))
	f.Add([]byte("\x93\xa0\xa0\x01"))
	f.Fuzz(func(t *testing.T, b []byte) {
		decodeDocuments(pack.NewDecoder(bytes.NewReader(b)))
		s := &documents{}
		s.Apply(&grid.Turn{}, kindSwap, b, nil)
		s.Query(kindList, b, nil)
		if _, err := restore(s); err != nil {
			t.Error(err)
		}
	})
}
