package host

import (
	"context"
	"io"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/shard"
)

// BackupOptions supplies the contents of a backup other than the shards. Secrets and Settings
// are optional.
type BackupOptions struct {
	Version string // program version
	Records Records
	Secrets []backup.Secret
	// Settings are added to the node's own.
	Settings []backup.Setting
}

// Records gives read access to record tables. Package durable/record implements it.
type Records interface {
	View(context.Context, func(record.Reader) error) error
	Tables() []*record.Table
}

// Backup writes a consistent online backup of all shards and records. It is throttled like a
// snapshot, and only one can run at a time. If ctx ends, w fails or the node stops, the output is
// incomplete. Any goroutine may call it before Close.
func (h *Host) Backup(
	ctx context.Context, w io.Writer, o BackupOptions,
) (sum backup.Summary, err error) {
	// Before a migration, the shards cannot detach the sessions of the last run. A restore does.
	if !h.leads() && !h.onlyReplays() {
		return sum, fault.New(fault.Unavailable,
			"this node does not serve all shards; retry when it is ready")
	}
	c, err := h.Hold(ctx)
	if err != nil {
		return sum, err
	}
	defer c.End()
	table := h.table.Load() // the shards are paused, so none has used a newer one
	source := backup.Source{Tables: o.Records.Tables(), Secrets: o.Secrets}
	source.Node, err = h.backupNode(o.Version, table)
	if err != nil {
		return sum, err
	}
	source.Node.Settings = append(source.Node.Settings, o.Settings...)
	source.Pause = c.pause
	err = o.Records.View(ctx, func(r record.Reader) error {
		source.Made = h.clock.Micros()
		source.Records = r
		all, err := c.Clone()
		if err != nil {
			return err
		}
		if len(all) < len(h.Groups()) {
			return fault.New(fault.Unavailable, "this node lost the leadership of a shard; retry")
		}
		source.Shards, err = byNumber(all, table)
		if err != nil {
			return err
		}
		sum, err = backup.Write(c.Paced(w), &source)
		return err
	})
	return sum, err
}

// byNumber returns every shard of a table at its number. Those that were removed are empty.
func byNumber(all []Cloned, t *shard.Table) ([]backup.Shard, error) {
	shards := make([]backup.Shard, t.Shards())
	for _, x := range all {
		if x.Number < len(shards) {
			shards[x.Number] = x.Shard
		}
	}
	for i := range shards {
		if shards[i].Encode != nil {
			continue
		}
		if t.Uses(i) {
			return nil, fault.New(fault.Unavailable, "shard %d has not started yet; retry", i)
		}
		shards[i].Encode = EncodeNothing
	}
	return shards, nil
}

// EncodeNothing writes the empty state of a retired shard.
func EncodeNothing(w io.Writer) (digest uint64, _ error) {
	return shard.NewMachine().Clone().EncodeDigest(w, func() error { return nil }, nil)
}

// CheckSettled returns an error while slots migrate, when two shards can hold the same slot.
func CheckSettled(t *shard.Table) error {
	if len(t.Migrations()) > 0 {
		return fault.New(fault.Unavailable, "slots are migrating; retry when that has finished")
	}
	return nil
}

// Pacer returns a function that limits its caller's CPU use like a snapshot's, by sleeping now and
// then. The function fails once the node stops.
func (h *Host) Pacer() func() error { return newTimeSlices(h.clock, h.stop).pause }

// backupNode returns the settings for a backup of a single node.
func (h *Host) backupNode(version string, t *shard.Table) (n backup.Node, err error) {
	last, err := h.number(keyIncarnation)
	if err != nil {
		return n, err
	}
	gone, err := h.Gone()
	if err != nil {
		return n, err
	}
	return h.BackupNode(version, last, gone, t)
}

// restoredNode is the number of the node that a backup is restored to.
const restoredNode = 1

// BackupNode returns the settings of the single node (node 1) that a backup is restored to. The
// starts argument is node 1's current incarnation, and gone marks the cluster's other nodes as
// dead.
func (h *Host) BackupNode(
	version string, starts uint64, gone grid.Fences, t *shard.Table,
) (backup.Node, error) {
	d, err := h.Database()
	if err != nil {
		return backup.Node{}, err
	}
	goModule, err := h.Setting(GoModuleSetting)
	if err != nil {
		return backup.Node{}, err
	}
	n := backup.Node{Version: version, Number: restoredNode, Settings: []backup.Setting{
		{Key: keyIncarnation, Value: encodeNumber(starts)},
		{Key: TableSetting, Value: t.Append(nil)}, d.Setting()}}
	if len(gone) > 0 {
		n.Settings = append(n.Settings, backup.Setting{Key: keyGone, Value: gone.Append(nil)})
	}
	if len(goModule) > 0 { // a restored game needs its hooks too
		n.Settings = append(n.Settings, backup.Setting{Key: GoModuleSetting, Value: goModule})
	}
	return n, nil
}
