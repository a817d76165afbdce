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
	const limit = module.ArchiveBytesMax
	c := module.Client{Calls: slottest.New().Client()}
	if _, err := c.Stage(t.Context(), data[:limit+1]); fault.CodeOf(err) != fault.InvalidArgument {
		t.Errorf("too large: %v", err)
	}
	active, publishErr := c.Publish(t.Context(), 0, data[:limit], new(job.Plan))
	staged, stageErr := c.Stage(t.Context(), data[7:limit])
	for version, want := range map[uint64][]byte{active: data[:limit], staged: data[7:limit]} {
		if got, err := c.Archive(t.Context(), version); !bytes.Equal(got, want) {
			t.Errorf("got %d bytes: %v", len(got), errors.Join(publishErr, stageErr, err))
		}
	}
}
