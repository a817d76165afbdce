package period

import (
	"cmp"
	"errors"
	"io"
	"os"

	"github.com/spf13/cobra"

	backupcmd "github.com/thronggrid/throng/cmd/internal/cli/backup"
	"github.com/thronggrid/throng/cmd/internal/cli/progress"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/shard/files"
)

// copies extracts periods from a backup into a temporary file. A period may not fit in memory, and
// a slow upload must not stall the download from S3.
type copies struct {
	wanted map[grid.Slot][]leaderboard.PeriodID
	found  map[leaderboard.PeriodID]*io.SectionReader
	file   *os.File
	size   int64
}

func newCopies() *copies {
	return &copies{wanted: map[grid.Slot][]leaderboard.PeriodID{},
		found: map[leaderboard.PeriodID]*io.SectionReader{}}
}

func (c *copies) want(id leaderboard.PeriodID) {
	at := grid.SlotOf(id.Key)
	c.wanted[at] = append(c.wanted[at], id)
}

// get returns an encoded closed.Copy, or nil if the backup does not have the period.
func (c *copies) get(id leaderboard.PeriodID) *io.SectionReader { return c.found[id] }

func (c *copies) read(cmd *cobra.Command, source string) (err error) {
	c.file, err = os.CreateTemp("", "throng-period-*")
	if err != nil {
		return err
	}
	bar := progress.New(cmd.ErrOrStderr(), "reading")
	defer bar.Clear()
	_, err = backupcmd.OpenSource(cmd, source, bar, c.readShards)
	return err
}

// readShards stops at the record tables, which follow the shards.
func (c *copies) readShards(r *backup.Reader) error {
	for {
		if err := r.Next(); err != nil {
			return err
		}
		switch r.Part().Kind {
		case backup.KindRecords:
			return nil
		case backup.KindShard:
			if err := c.readShard(r); err != nil {
				return err
			}
		}
	}
}

func (c *copies) readShard(r *backup.Reader) error {
	var failure error
	_, err := datadir.Scratch().ReadDigest(r, func(number int, s *slot.Slot) {
		for _, id := range c.wanted[grid.Slot(number)] {
			failure = cmp.Or(failure, c.add(s, id, r.Made()))
		}
	})
	return cmp.Or(err, failure)
}

func (c *copies) add(s *slot.Slot, id leaderboard.PeriodID, made int64) error {
	err := files.WritePeriod(c.file, s, closed.ID(id), made)
	if errors.Is(err, files.ErrNoPeriod) {
		return nil
	}
	if err != nil {
		return err
	}
	end, err := c.file.Seek(0, io.SeekCurrent)
	c.found[id] = io.NewSectionReader(c.file, c.size, end-c.size)
	c.size = end
	return err
}

func (c *copies) close() {
	if c.file != nil {
		_ = c.file.Close() // its content is no longer needed
		_ = os.Remove(c.file.Name())
	}
}
