package node

import (
	"context"
	"io"

	"github.com/thronggrid/throng/cmd/internal/importer"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/shard/host"
)

// Export writes the state of the game at one moment, in the format of a backup. It has all shards,
// and the record tables that an export to Nakama needs, even if they are in a database.
func (n *Node) Export(ctx context.Context, w io.Writer) error {
	if !n.ready.Load() {
		return n.errNotReady()
	}
	t := n.core.Topology.Topology()
	game := backup.Setting{Key: importer.ClusterSetting, Value: t.Cluster[:]}
	switch {
	case n.records != nil:
		if err := host.CheckSettled(t.Table); err != nil {
			return err
		}
		_, err := n.core.Shards.Backup(ctx, w, host.BackupOptions{Version: n.version,
			Records: exportedTables{n.records}, Settings: []backup.Setting{game}})
		return err
	case n.database == nil:
		return record.ErrNone
	}
	rows, err := n.database.NewSnapshot(ctx)
	if err != nil {
		return err
	}
	defer rows.Close()
	return n.core.Cluster.Export(ctx, w, rows, importer.ExportedTables(), game)
}

// exportedTables hides the record tables that an export does not need.
type exportedTables struct{ host.Records }

func (exportedTables) Tables() []*record.Table { return importer.ExportedTables() }
