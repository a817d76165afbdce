package dump

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/segmentfile"
	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/grid/core/clock"
)

const snapshotSuffix = ".snap"

// snapshots dumps all snapshot files of a shard.
func (d *dumper) snapshots(files []string) error {
	for _, file := range files {
		info, err := os.Stat(file)
		if err == nil {
			err = d.snapshot(file, info)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// snapshot dumps one snapshot file.
func (d *dumper) snapshot(path string, info fs.FileInfo) error {
	f, err := snapshot.OpenFile(d.fs, path)
	if err != nil {
		return d.readError(err)
	}
	defer f.Close()
	d.section("snapshot", []field{{"file", path}, {"bytes", info.Size()}, {"shard", f.Group},
		{"term", f.Meta.Term}, {"index", f.Meta.Index}, {"voters", votersOf(f.Meta.Configuration)},
		{"configuration_index", f.Meta.ConfigurationIndex}, {"payload_bytes", f.Meta.Size},
		{"blocks", f.Blocks}})
	d.checkName(path, f)
	d.bar.Begin("reading", f.Meta.Size)
	segments := d.segmentsOf(path, f.Group)
	defer segments.Close()
	content, all, err := d.state(d.bar.Reader(f), segments, uint64(f.Group), true)
	if d.missing(); d.slot < 0 {
		d.kinds(all)
	}
	if err != nil {
		return d.readError(err)
	}
	if content.Applied > f.Meta.Index {
		d.damaged(fmt.Errorf(
			"the snapshot %s has applied entry %d, which is past its last index, %d",
			path, content.Applied, f.Meta.Index))
	}
	d.section("state", []field{{"level", content.Level}, {"applied", content.Applied},
		{"floors", fencesOf(content.Fences)}, {"slots", content.Slots},
		{"stamp", timeOf(content.Stamp)}, {"state_bytes", content.Bytes},
		{"digest", hexOf(content.Digest)}, {"verified", true}})
	return nil
}

// segmentsOf returns the segments of the data directory that holds a snapshot, for reading only.
func (d *dumper) segmentsOf(snapshotPath string, group uint32) *segmentfile.Store {
	dataDir := filepath.Join(filepath.Dir(snapshotPath), "..", "..")
	return segmentfile.New(segmentfile.Options{FS: disk.ReadOnly(d.fs), Clock: clock.Real(),
		Dir: segmentfile.ReplicaDir(d.fs, dataDir, group)})
}

// checkName reports damage if a snapshot's path does not match its header, because a node would
// reject the file.
func (d *dumper) checkName(path string, f *snapshot.File) {
	name, dir := filepath.Base(path), filepath.Dir(path)
	if is := f.Meta.ID + snapshotSuffix; name != is && strings.HasSuffix(name, snapshotSuffix) {
		d.damaged(fmt.Errorf("the snapshot %s has the wrong name: its header identifies it as %s",
			path, is))
	}
	above := filepath.Base(filepath.Dir(dir))
	if above == datadir.Snapshots && filepath.Base(dir) != fmt.Sprint(f.Group) {
		d.damaged(fmt.Errorf("the snapshot %s is in the wrong directory: its header identifies "+
			"shard %d", path, f.Group))
	}
}

func votersOf(c raft.Configuration) []string {
	var out []string
	for _, s := range c.Servers {
		name := string(s.ID)
		if s.Suffrage != raft.Voter {
			name += " (" + s.Suffrage.String() + ")"
		}
		out = append(out, name)
	}
	return out
}
