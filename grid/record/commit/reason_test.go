package commit

import (
	"bytes"
	"testing"

	"github.com/thronggrid/throng/grid/fault"
)

func TestStoredErrorsFollowTheFeatureLevel(t *testing.T) {
	err := fault.Define(fault.Aborted, "test.reason", "new").Formerly("old")
	for level, want := range map[uint64]*fault.Error{3: fault.New(fault.Aborted, "old"), fault.ReasonLevel: err} {
		g := group{committer: newCommitter(&shared{options: Options{FeatureLevel: func() uint64 { return level }}})}
		if got := g.appendError(nil, err); !bytes.Equal(got[1:], want.Append(nil)) {
			t.Errorf("level %d stores %q, want %v", level, got, want)
		}
	}
}
