package notification

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
)

// FuzzRoster checks that any roster that decodes survives being stored again.
func FuzzRoster(f *testing.F) {
	f.Add((&roster{entries: []rosterEntry{{grid.ID{1}, 5}, {grid.ID{2}, withdrawn}}}).appendDocument(nil))
	f.Fuzz(func(t *testing.T, doc []byte) {
		var r roster
		if r.decodeDocument(doc) != nil {
			return
		}
		if again, err := parseRoster(r.row()); !slices.Equal(again.entries, r.entries) {
			t.Errorf("%v became %v: %v", r.entries, again.entries, err)
		}
	})
}
