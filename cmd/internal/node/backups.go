package node

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/backup/schedule"
	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
)

// dailyBackups is how many daily backups are kept unless backups_kept is set. With today's, they
// reach back as far as the record of the modules' writes.
const dailyBackups = 8

// firstListTimeout is how long the start waits for backup_url, so that the first scrape has the age
// of the last backup. A store that is down must not keep the game down.
const firstListTimeout = 2 * time.Second

// openBackups creates the scheduler of backups, if backup_url is set.
func (n *Node) openBackups(ctx context.Context) error {
	c := n.config.Backups
	if c.URL == "" {
		return n.forkIfCopy(ctx)
	}
	to, err := store.Open(c.URL, n.clock)
	if err != nil {
		return fmt.Errorf("open backup_url: %w", err)
	}
	to.LeaveRoom(n.space.Reserve())
	restoredAt, err := n.core.Shards.RolledBackAt()
	if err != nil {
		return err
	}
	days := 0
	if n.config.Origin("backups_kept").Source == config.FromDefault {
		days = dailyBackups
	}
	n.backups = schedule.New(schedule.Options{
		Store: to, History: backupHistory{n}, Interval: c.Interval, Kept: c.Kept,
		Days: days, Restored: restoredAt, Clock: n.clock, Logger: n.log,
		// Only the first node of a cluster can have been started empty by mistake.
		Inherits: restoredAt != 0 || n.core.Cluster.Number() != 1,
		Leads:    func() bool { return n.core.Cluster.Leads() && !n.stopping.Load() },
		Write: func(ctx context.Context, w io.Writer) error {
			return n.writeBackup(ctx, w, admin.BackupQuery{WithoutRecords: !c.Records})
		},
		Verify: n.verifyBackup,
	})
	listing, cancel := context.WithTimeout(ctx, firstListTimeout)
	defer cancel()
	own, _ := n.backups.Refresh(listing) // Run tries again at once, and logs a failure
	if !n.clustered && n.backups.IsForeign(own) {
		return n.noteForgottenBackups(ctx)
	}
	return n.forkIfCopy(ctx)
}

// noteForgottenBackups handles a single node whose only witness is the store of its backups.
func (n *Node) noteForgottenBackups(ctx context.Context) error {
	history := backupHistory{n}
	_, last := history.Backups()
	n.log.Error("the data directory is older than the latest backup in backup_url, as after a " +
		"disk snapshot was put back; the node continues as after a restore")
	err := n.core.Shards.RecordRollback(host.Rollback{At: n.clock.Micros(), To: last,
		InPlace: true, Holds: n.startClosed})
	if err == nil {
		err = history.Fork(ctx)
	}
	return cmp.Or(err, cluster.ErrWentBack)
}

// verifyBackup implements schedule.Options.Verify.
func (n *Node) verifyBackup(from io.Reader, name string) (gaps []string, err error) {
	r, err := backup.NewReader(from, name)
	if err != nil {
		return nil, err
	}
	sum, err := host.VerifyBackup(r, n.core.Shards.Scratch("backup"))
	for _, gap := range sum.Gaps {
		gaps = append(gaps, slot.Describe(gap.ID))
	}
	return gaps, err
}

// backupProblems reports scheduled backups that keep failing. That is only a warning, because it is
// still safe to restart a node, and the remedy may need a restart.
func (n *Node) backupProblems() []cluster.Problem {
	if n.backups == nil {
		return nil
	}
	err := n.backups.Err()
	if err == nil {
		return nil
	}
	last := "it knows of no good one"
	if stats := n.backups.Stats(); !stats.Missing {
		last = fmt.Sprintf("the last good one is %v old", stats.Age.Round(time.Second))
	}
	// The error comes from another server, and must fit on one line of the status.
	words := strings.Fields(strings.ToValidUTF8(err.Error(), "?"))
	cause := strings.Join(words, " ")
	return []cluster.Problem{{
		Check:   "backups",
		Text:    fmt.Sprintf("reports that backups are failing (%s): %.1000s", last, cause),
		Remedy:  "check backup_url, the database and the nodes' logs; backups are retried",
		Warning: true,
	}}
}
