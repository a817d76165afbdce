package call

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
)

func testIDs(stripes int) *RequestIDs {
	n := 0
	return newRequestIDs(stripes, func(b []byte) { n++; b[0], b[1] = byte(n), byte(n>>8) })
}

// TestRequestIDsModel checks that IDs are unique and that Low is the lowest unanswered number, in whatever order the
// writes are answered.
func TestRequestIDsModel(t *testing.T) {
	type write struct {
		grid.RequestID
		handle uint32
	}
	rapid.Check(t, func(t *rapid.T) {
		p, last := testIDs(rapid.IntRange(1, 3).Draw(t, "stripes")), map[grid.ID]uint64{}
		var pending []write
		for range 10 {
			for range rapid.IntRange(0, 100).Draw(t, "issued") {
				id, handle := p.Issue(7)
				pending = append(pending, write{id, handle})
				oldest := pending[slices.IndexFunc(pending, func(w write) bool { return w.Client == id.Client })]
				if id.Seq != last[id.Client]+1 || id.Low != oldest.Seq || id.Seq-id.Low >= grid.RequestsMax {
					t.Fatalf("%+v after %d, with %d unanswered", id, last[id.Client], oldest.Seq)
				}
				last[id.Client] = id.Seq
			}
			for range rapid.IntRange(0, len(pending)).Draw(t, "answered") {
				i := rapid.IntRange(0, len(pending)-1).Draw(t, "write")
				p.Release(pending[i].handle)
				pending = slices.Delete(pending, i, i+1)
			}
		}
	})
}

// TestRequestIDsAreShared checks that the number of client IDs depends on the writes in flight, not on their total, and
// that an unanswered write blocks only its own client ID.
func TestRequestIDsAreShared(t *testing.T) {
	p := testIDs(1)
	p.Issue(0)
	for range 100 {
		var handles [2 * grid.RequestsMax]uint32
		for i := range handles {
			_, handles[i] = p.Issue(0)
		}
		for _, h := range handles {
			p.Release(h)
		}
	}
	if n := len(p.stripes.At(0).all); n != 3 {
		t.Errorf("%d client IDs, want 3", n)
	}
}
