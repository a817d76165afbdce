package node

import (
	"cmp"
	"context"
	"encoding/json"
	"io"

	"github.com/thronggrid/throng/cmd/internal/importer"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/purchase"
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
	if n.services.Records == nil {
		return record.ErrNone
	}
	pending, err := n.pending(ctx)
	if err != nil {
		return err
	}
	game := []backup.Setting{{Key: importer.ClusterSetting, Value: t.Cluster[:]},
		{Key: importer.PendingSetting, Value: pending}}
	if n.records != nil {
		if err := host.CheckSettled(t.Table); err != nil {
			return err
		}
		_, err := n.core.Shards.Backup(ctx, w, host.BackupOptions{Version: n.version,
			Records: exportedTables{n.records}, Settings: game})
		return err
	}
	rows, err := n.database.NewSnapshot(ctx)
	if err != nil {
		return err
	}
	defer rows.Close()
	return n.core.Cluster.Export(ctx, w, rows, importer.ExportedTables(), game...)
}

// pending returns the value of importer.PendingSetting.
func (n *Node) pending(ctx context.Context) (_ []byte, err error) {
	life := max(n.config.Tokens.SessionLife, n.config.Tokens.RefreshLife)
	p := importer.Pending{OldestToken: n.clock.Micros() - life.Microseconds()}
	p.Gifts, err = gift.ActiveNames(ctx, &n.services)
	if backlog := (&purchase.Backlog{Services: &n.services}); backlog.Queues() {
		for store, name := range purchase.Custom.Words() {
			waiting, failed := backlog.Waiting(ctx, purchase.Store(store))
			if err = cmp.Or(err, failed); waiting > 0 {
				p.Stores = append(p.Stores, name)
			}
		}
	}
	text, _ := json.Marshal(p) // strings and numbers always encode
	return text, err
}

// isLiveCopy implements gamedb.Options.IsLive.
func (n *Node) isLiveCopy(ctx context.Context, cluster string, snapshot int64) (bool, error) {
	records := n.ImportServices().Records
	if records == nil || cluster != n.core.Topology.Topology().Cluster.String() {
		return false, nil
	}
	return importer.IsLiveCopy(ctx, records, snapshot)
}

// exportedTables hides the record tables that an export does not need.
type exportedTables struct{ host.Records }

func (exportedTables) Tables() []*record.Table { return importer.ExportedTables() }
