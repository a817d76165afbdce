package module_test

import (
	"bytes"
	"errors"
	"testing"

	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
)

func TestLargeArchives(t *testing.T) {
	data := make([]byte, module.ArchiveBytesMax+1)
	for i := range data {
		data[i] = byte(i % 251)
	}
	for level, limit := range map[uint64]int{2: module.PartBytesMax, 3: module.ArchiveBytesMax} {
		shards := slottest.New()
		shards.SetLevel(level)
		c := module.Client{Calls: shards.Client()}
		if _, err := c.Stage(t.Context(), data[:limit+1]); fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("level %d, too large: %v", level, err)
		}
		active, publishErr := c.Publish(t.Context(), 0, data[:limit], new(job.Plan))
		staged, stageErr := c.Stage(t.Context(), data[7:limit])
		for version, want := range map[uint64][]byte{active: data[:limit], staged: data[7:limit]} {
			if got, err := c.Archive(t.Context(), version); !bytes.Equal(got, want) {
				t.Errorf("level %d: got %d bytes: %v", level, len(got), errors.Join(publishErr, stageErr, err))
			}
		}
	}
}
