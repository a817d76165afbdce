package notification

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
)

// FuzzRoster checks that any roster that decodes survives being stored again.
func FuzzRoster(f *testing.F) {
	f.Add((&roster{entries: []rosterEntry{{grid.ID{1}, 5}, {grid.ID{2}, withdrawn}}}).document())
	f.Fuzz(func(t *testing.T, doc []byte) {
		entries, err := decodeRoster(doc)
		if err != nil {
			return
		}
		if again, err := decodeRoster((&roster{entries: entries}).document()); !slices.Equal(again, entries) {
			t.Errorf("%v became %v: %v", entries, again, err)
		}
	})
}
