package slot

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

func TestNewOperationsNameTheStepThatEnablesThem(t *testing.T) {
	var level uint64
	for _, op := range Ops(&grid.Services{FeatureLevel: func() uint64 { return level }}) {
		if op.Prepare == nil || op.Since == 0 || grid.FeatureLevels[op.Since-1].Released != "" {
			continue
		}
		for _, level = range []uint64{op.Since - 1, op.Since} {
			_, _, err := op.Accept(&grid.Caller{Server: true}, new(pack.NewCursor(nil)), 0, nil)
			if waits := err != nil && strings.Contains(err.Error(), "finalise"); waits != (level < op.Since) {
				t.Errorf("%s at level %d: %v", op.Name, level, err)
			}
		}
	}
}
