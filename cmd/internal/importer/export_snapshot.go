package importer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/grid/wallet"
)

// The settings of a snapshot, which hold the cluster's ID, and Pending as JSON.
const ClusterSetting, PendingSetting = "exported_cluster", "exported_pending"

// Pending describes what is under way on Throng, and does not continue on Nakama.
type Pending struct {
	Gifts       []string // the names of the active gifts
	Stores      []string // the app stores whose notifications are waiting
	OldestToken int64    // tokens from before this time have expired; in Unix microseconds
}

// converter turns a snapshot into the rows of stages.
type converter struct {
	*export
	messages history.Exporter
	pending  Pending
}

// rowConverters lists the record tables that an export reads.
var rowConverters = []rowConverter{
	{history.Table, func(c *converter, row *record.Row) error { return c.messages.Archived(row) }},
	{friend.Table, (*converter).friend},
	{group.Members, (*converter).member},
	{group.Groups, (*converter).group},
	{purchase.Purchases, (*converter).purchase},
	{purchase.Subscriptions, (*converter).subscription},
	{notification.BroadcastsTable, (*converter).broadcast},
	{notification.CopiesTable, (*converter).editedBroadcast},
	{notification.MarksTable, (*converter).marks},
	{notification.Table, (*converter).notification},
	{profile.Table, (*converter).profile},
	{storage.Objects, (*converter).object},
	{wallet.Entries, (*converter).ledgerEntry},
	{wallet.Table, (*converter).wallet},
}

type rowConverter struct {
	table   *record.Table
	convert func(*converter, *record.Row) error
}

// ExportedTables returns the record tables that a snapshot must have, sorted by name.
func ExportedTables() (all []*record.Table) {
	for _, c := range rowConverters {
		all = append(all, c.table)
	}
	return all
}

// convert fills the stages from a snapshot.
func (x *export) convert(snapshot io.Reader) error {
	if err := x.createStages(); err != nil {
		return err
	}
	r, err := backup.NewReader(&progressReader{Reader: snapshot, to: &x.progress}, "snapshot")
	if err != nil {
		return err
	}
	x.report.SnapshotTime = time.UnixMicro(r.Made()).UTC()
	c := &converter{export: x}
	c.messages.Each = c.message
	c.account(new(account.Account)) // the system user
	for err == nil {
		if err = r.Next(); err == nil {
			err = cmp.Or(c.part(r), x.err)
		}
	}
	if !errors.Is(err, io.EOF) {
		return err
	}
	err = c.messages.Finish()
	for _, s := range stages {
		if x.flush(s); x.err == nil {
			x.err = x.exec("ANALYZE " + s.temp())
		}
	}
	return cmp.Or(err, x.err)
}

func (c *converter) part(r *backup.Reader) error {
	switch r.Part().Kind {
	case backup.KindNode:
		n, err := r.Node()
		for _, s := range n.Settings {
			if s.Key == ClusterSetting {
				copy(c.cluster[:], s.Value)
			} else if s.Key == PendingSetting {
				err = cmp.Or(err, json.Unmarshal(s.Value, &c.pending))
			}
		}
		for _, name := range c.pending.Gifts {
			c.note("gifts", name, "the gift is active, and Nakama has no gifts",
				"players who have not received it yet do not get it there")
		}
		for _, name := range c.pending.Stores {
			c.note("purchase", name, "notifications from this store are waiting",
				"Nakama does not run their callbacks")
		}
		return cmp.Or(err, c.checkCluster())
	case backup.KindShard:
		_, err := datadir.Scratch().ReadDigest(r, c.slot)
		return err
	case backup.KindRecords:
		return c.rows(r)
	}
	return nil
}

func (c *converter) slot(number int, s *slot.Slot) {
	if gaps := s.Closed().Gaps(nil); len(gaps) > 0 {
		c.err = cmp.Or(c.err, refusedf("%v is damaged: restore or abandon it with "+
			"'throng admin period', and export again", slot.Describe(gaps[0].ID)))
		return
	}
	s.State(&account.Feature).(*account.Accounts).
		Export(c.account, func(user grid.ID) { c.put(tombstoneStage, user) })
	s.State(&leaderboard.Feature).(*leaderboard.Boards).
		Export(c.report.SnapshotTime.Unix(), c.board, c.score)
	backlog, _ := s.Backlog(math.MaxInt)
	c.messages.Unarchived(backlog)
	jobs, _ := s.State(&job.Feature).Sizes()
	for range jobs.Count {
		c.note("jobs", fmt.Sprint("a job in slot ", number),
			"a job or a board's callback has not finished", "Nakama does not run it")
	}
	matches, _ := s.State(&turn.Feature).Sizes()
	for range matches.Count {
		c.note("turn-based matches", fmt.Sprint("a match in slot ", number),
			"Nakama has no turn-based matches", "the match is left out")
	}
}

func (c *converter) rows(r *backup.Reader) error {
	var current rowConverter
	_, _, err := r.ReadRows(func(t *record.Table) error {
		i := slices.IndexFunc(rowConverters, func(c rowConverter) bool {
			return c.table.Name == t.Name && slices.Equal(c.table.Columns, t.Columns)
		})
		if i < 0 {
			return refusedf("the table %s has an unknown layout: export with the same version of "+
				"throng as the node runs", t.Name)
		}
		current = rowConverters[i]
		return nil
	}, func(t *record.Table, row *record.Row) error {
		if err := current.convert(c, row); err != nil {
			return fmt.Errorf("the row %v of %s: %w", row.Key, t.Name, err)
		}
		return c.err
	})
	return err
}

// progressReader counts the KiB that are read.
type progressReader struct {
	io.Reader
	to    *progress
	bytes int
}

func (r *progressReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	r.to.add((r.bytes+n)>>10 - r.bytes>>10)
	r.bytes += n
	return n, err
}
