package node

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/backup/schedule"
	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/host"
)

// firstListTimeout is how long the start waits for backup_url, so that the first scrape has the age
// of the last backup. A store that is down must not keep the game down.
const firstListTimeout = 2 * time.Second

// openBackups creates the scheduler of backups, if backup_url is set.
func (n *Node) openBackups(ctx context.Context) error {
	c := n.config.Backups
	if c.URL == "" {
		return nil
	}
	to, err := store.Open(c.URL, n.clock)
	if err != nil {
		return fmt.Errorf("open backup_url: %w", err)
	}
	restoredAt, err := n.core.Shards.RolledBackAt()
	if err != nil {
		return err
	}
	n.backups = schedule.New(schedule.Options{
		Store: to, Cluster: n.core.Topology.Topology().Cluster, Interval: c.Interval, Kept: c.Kept,
		Clock: n.clock, Logger: n.log,
		// Only the first node of a cluster can have been started empty by mistake.
		Inherits: restoredAt != 0 || n.core.Cluster.Number() != 1,
		Leads:    func() bool { return n.core.Cluster.Leads() && !n.stopping.Load() },
		Write: func(ctx context.Context, w io.Writer) error {
			if c.Records && n.database != nil && n.level() < wholeBackupLevel {
				n.log.Warn("backups lack the database's records until 'throng admin finalise'")
			}
			return n.writeBackup(ctx, w, admin.BackupQuery{Keys: true,
				Records: c.Records && n.level() >= wholeBackupLevel})
		},
		Verify: func(from io.Reader, name string) error {
			r, err := backup.NewReader(from, name)
			if err == nil {
				_, err = host.VerifyBackup(r)
			}
			return err
		},
	})
	ctx, cancel := context.WithTimeout(ctx, firstListTimeout)
	defer cancel()
	_, _ = n.backups.Refresh(ctx) // Run tries again at once, and logs a failure
	return nil
}
