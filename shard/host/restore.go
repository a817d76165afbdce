package host

import (
	"fmt"
	"io"
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard"
)

// RestoreOptions configures Restore. All fields are required.
type RestoreOptions struct {
	FS     vfs.FS
	Dir    string // the data directory, which must be empty or not exist
	Clock  clock.Clock
	Logger *slog.Logger
	Secret func(backup.Secret) error // stores a key file from the backup
}

// Restore creates a single node's data directory from a backup. The node is the only voter of all
// groups, and detaches the restored sessions when it starts.
func Restore(r *backup.Reader, o RestoreOptions) (backup.Summary, error) {
	now := encodeNumber(uint64(o.Clock.Micros()))
	scratch := Scratch{FS: o.FS, Dir: o.FS.PathJoin(o.Dir, "swap"), Clock: o.Clock}
	found := gapFinder{scratch: scratch}
	sum, err := backup.Restore(r, backup.Target{
		FS: o.FS, Dir: o.Dir, Clock: o.Clock, Logger: o.Logger, Secret: o.Secret,
		Digests: found.digestOf, KeyTerm: string(keyTerm),
		Settings: []backup.Setting{{Key: keySetBack, Value: now},
			{Key: keyRollback, Value: Rollback{To: r.Made()}.details()}},
		Voters: func(node uint32) raft.Configuration {
			return raft.Configuration{Servers: servers(node)}
		},
	})
	sum.Gaps = found.gaps
	if err != nil {
		return sum, err
	}
	return sum, checkShards(&sum)
}

// VerifyBackup reads a whole backup, recomputes all its digests, and finds its gaps.
func VerifyBackup(r *backup.Reader, s Scratch) (backup.Summary, error) {
	found := gapFinder{scratch: s}
	sum, err := backup.Verify(r, found.digestOf)
	sum.Gaps = found.gaps
	if err != nil {
		return sum, err
	}
	return sum, checkShards(&sum)
}

// checkShards returns an error if a backup is missing a shard that has slots. Before 0.7.0, a
// single node numbered its shards wrongly once one had been removed.
func checkShards(sum *backup.Summary) error {
	t, err := tableOf(&sum.Node)
	if err != nil || t == nil {
		return err
	}
	shards := 0
	for _, p := range sum.Parts {
		if p.Kind == backup.KindShard {
			shards++
		}
	}
	for i := shards; i < t.Shards(); i++ {
		if t.Uses(i) {
			return fmt.Errorf("the backup has no shard %d, so a node restored from it would miss "+
				"data: use another backup", i)
		}
	}
	return nil
}

// Spread returns a copy of a backup whose shards are the given machines, at log index 1.
// The copy is marked so that the restored node takes over the original cluster's database.
// Each shard's memory is released once the shard is encoded.
func Spread(b *backup.Source, machines []*shard.Machine, t *shard.Table) *backup.Source {
	out := &backup.Source{Made: b.Made, Node: b.Node}
	out.Node.Settings = []backup.Setting{{Key: TableSetting, Value: t.Append(nil)},
		{Key: DatabaseSetting, Value: []byte{databaseToTake}}}
	for _, s := range b.Node.Settings {
		if s.Key != TableSetting && s.Key != DatabaseSetting {
			out.Node.Settings = append(out.Node.Settings, s)
		}
	}
	for _, m := range machines {
		out.Shards = append(out.Shards, backup.Shard{Term: 1, Index: 1,
			Encode: func(w io.Writer) (uint64, error) {
				defer m.Reset()
				return m.Clone().EncodeDigest(w, func() error { return nil }, nil)
			}})
	}
	return out
}
