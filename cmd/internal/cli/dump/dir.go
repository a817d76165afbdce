package dump

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
)

// knownFiles maps the file names of a data directory to their descriptions.
var knownFiles = map[string]string{
	datadir.Lock:        "held while a node runs on the directory",
	datadir.PIDFile:     "the process id of the running or killed node",
	datadir.Log:         "the log of all shards",
	datadir.LogMarks:    "the high-water mark of the log",
	datadir.Records:     "the record tables",
	datadir.RecordsMark: "the high-water mark of the record tables",
	datadir.Snapshots:   "the newest snapshot of each shard",
	datadir.Segments:    "the closed periods of large leaderboards, which the snapshots refer to",
	datadir.Swap:        "state that has left memory; deleted at each start",
	datadir.Events:      "events waiting for delivery",
	"log.probe":         "synced to measure the disk; it holds no data",
	"ballast":           "space reserved in case the disk fills up",
	secret.Server.Base:  "a secret, which is not shown: the server key",
	secret.Admin.Base:   "a secret, which is not shown: the admin token",
	secret.TokenKeys:    "a secret, which is not shown: the keys of session tokens",
	backup.Unfinished:   "marks an interrupted restore: remove the directory",
}

// directory dumps a data directory. If a node is running on it, the log and the record tables are
// skipped.
func (d *dumper) directory(path string) error {
	process, runs, err := datadir.Running(path)
	if err != nil {
		return err
	}
	state := "stopped"
	if runs {
		state = "runs" + process
	}
	d.section("directory", []field{{"directory", path}, {"node", state}})
	if err := d.files(path); err != nil {
		return err
	}
	if err := backup.CheckFinished(d.fs, path); err != nil {
		d.damaged(err)
		return nil // partly restored data is meaningless
	}
	newest, err := d.newestSnapshots(filepath.Join(path, datadir.Snapshots))
	if err != nil {
		return err
	}
	if runs {
		d.say("hint", "The node is running, so its log and record tables were skipped. Stop it, "+
			"or take a backup with 'throng backup' and dump that.")
		return d.marks(path)
	}
	if err := d.log(path, newest); err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(path, datadir.Records)); errors.Is(err, fs.ErrNotExist) {
		d.say("hint",
			"There are no record tables: the node is part of a cluster, or was never ready.")
		return nil
	}
	return d.records(path)
}

// files lists the entries of a data directory.
func (d *dumper) files(path string) error {
	entries, err := os.ReadDir(path)
	if err != nil {
		return err
	}
	for _, e := range entries {
		info, err := e.Info()
		if errors.Is(err, fs.ErrNotExist) {
			continue // a temporary file that has been removed
		}
		if err != nil {
			return err
		}
		var bytes any
		if !e.IsDir() {
			bytes = info.Size()
		}
		what := knownFiles[e.Name()]
		switch {
		case what != "":
		case strings.HasPrefix(e.Name(), secret.TempPrefix):
			what = "a partly written secret: the next start removes it"
		case disk.Foreign(e.Name()):
			what = "an unrelated file, which throng ignores"
		default:
			what = "an unknown file"
		}
		d.row("file", []field{{"name", e.Name()}, {"bytes", bytes},
			{"changed", info.ModTime().UTC()}, {"what", what}})
	}
	return nil
}

// file prints a file's size, mode and description, but not its contents.
func (d *dumper) file(path string, info fs.FileInfo) {
	d.section("file", []field{{"file", path}, {"bytes", info.Size()},
		{"mode", info.Mode().String()}, {"what", knownFiles[filepath.Base(path)]}})
}

// newestSnapshots prints a summary of every snapshot under dir. It returns the log index of each
// shard's newest snapshot.
func (d *dumper) newestSnapshots(dir string) (newest map[uint32]uint64, err error) {
	newest = map[uint32]uint64{}
	shards, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return newest, nil
	}
	for _, s := range shards {
		if disk.Foreign(s.Name()) {
			continue
		}
		var files []os.DirEntry
		if files, err = os.ReadDir(filepath.Join(dir, s.Name())); err != nil {
			break
		}
		for _, f := range files {
			if disk.Foreign(f.Name()) {
				continue
			}
			path := filepath.Join(dir, s.Name(), f.Name())
			if !strings.HasSuffix(path, snapshotSuffix) {
				d.say("unfinished", path+" is an unfinished snapshot: the next start removes it")
				continue
			}
			if err = d.snapshotLine(path, newest); err != nil {
				return newest, err
			}
		}
	}
	return newest, err
}

// snapshotLine prints a one-line summary of a snapshot.
func (d *dumper) snapshotLine(path string, newest map[uint32]uint64) error {
	f, err := snapshot.OpenFile(d.fs, path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		d.say("replaced", path+" was replaced by a newer snapshot during the dump: retry")
		return nil
	case err != nil:
		return d.readError(err)
	}
	defer f.Close()
	d.checkName(path, f)
	d.bar.Begin("reading", f.Meta.Size)
	var all slot.Sizes
	var gaps []closed.Gap
	segments := d.segmentsOf(path, f.Group)
	defer segments.Close()
	content, err := shard.ReadDigest(d.bar.Reader(f), segments, func(_ int, s *slot.Slot) {
		z := s.Sizes()
		all.Add(&z)
		gaps = s.Closed().Gaps(gaps)
	})
	var digest any = hexOf(content.Digest)
	if err != nil {
		digest = nil
		if err := d.readError(err); err != nil {
			return err
		}
	}
	newest[f.Group] = max(newest[f.Group], f.Meta.Index)
	d.row("snapshot", []field{{"shard", f.Group}, {"term", f.Meta.Term}, {"index", f.Meta.Index},
		{"bytes", f.Meta.Size}, {"slots", content.Slots}, {"digest", digest},
		{"holds", holdingsOf(&all)}})
	d.gaps(uint64(f.Group), gaps)
	for _, g := range gaps {
		d.damaged(fmt.Errorf("the file of %v; see 'throng admin period'", slot.Describe(g.ID)))
	}
	return nil
}

// snapshotsOf summarizes the snapshots of all shards.
func (d *dumper) snapshotsOf(dir string) error {
	_, err := d.newestSnapshots(dir)
	return err
}

// checkLogGap reports damage if there is a gap between a shard's newest snapshot and its log. A
// node would refuse to start with such a gap.
func (d *dumper) checkLogGap(g *wal.Extent, newest map[uint32]uint64) {
	if newest != nil && g.First > newest[g.Group]+1 {
		d.damaged(fmt.Errorf("the log of shard %d begins at entry %d and its newest snapshot ends "+
			"at %d: a snapshot is missing", g.Group, g.First, newest[g.Group]))
	}
}
