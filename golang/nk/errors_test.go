package nk

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid/script/backend"
)

func TestEveryCauseHasAValue(t *testing.T) {
	for _, cause := range backend.Causes() {
		if !slices.ContainsFunc(values, func(e error) bool { return e.Error() == cause }) {
			t.Errorf("no error of Nakama has the text %q", cause)
		}
	}
}
