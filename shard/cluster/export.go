package cluster

import (
	"context"
	"io"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/shard/host"
)

// Rows is a snapshot of the database. Package durable/sql implements it.
type Rows interface {
	record.Reader
	// Take fixes the snapshot's moment. It may be called again.
	Take() error
}

// Export is like Backup, but adds tables of the database, as of the same moment as the shards. It
// is not urgent, so it fails if a backup or a checkpoint is running. The nodes release their shards
// before the tables are read.
func (n *Node) Export(
	ctx context.Context, w io.Writer, rows Rows, tables []*record.Table, more ...backup.Setting,
) error {
	b := &clusterBackup{Node: n, ctx: ctx}
	return b.writeWith(w, rows, tables, host.BackupOptions{Settings: more})
}

// BackupWith is like Export, but is urgent like Backup, and also works while slots migrate.
func (n *Node) BackupWith(
	ctx context.Context, w io.Writer, rows Rows, tables []*record.Table, o host.BackupOptions,
) error {
	return (&clusterBackup{Node: n, ctx: ctx, urgent: true}).writeWith(w, rows, tables, o)
}

func (b *clusterBackup) writeWith(
	w io.Writer, rows Rows, tables []*record.Table, o host.BackupOptions,
) error {
	var to *backup.Writer
	var source *backup.Source
	b.paused = rows.Take
	err := b.run(func(s *backup.Source) (err error) {
		if err := host.CheckSettled(b.table); err != nil && !b.urgent {
			return err
		}
		source, s.Node.Settings = s, append(s.Node.Settings, o.Settings...)
		s.Node.Version, s.Secrets = o.Version, o.Secrets
		to, err = backup.WriteShards(w, s)
		return err
	})
	if err == nil {
		source.Records, source.Tables, source.Pause = rows, tables, b.host.Pacer()
		_, err = to.Finish(source)
	}
	return err
}
