package offline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/netio/admin/period"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
)

// Periods implements period.Store for the data directory of a stopped node. It replays no log, so
// it also works if the node cannot start. A change replaces one shard's newest snapshot.
type Periods struct {
	shards  *host.Host
	node    uint32
	damaged []damagedShard // in order
}

type damagedShard struct {
	*host.Stored
	number int
}

var _ period.Store = (*Periods)(nil)

// ReadPeriods is like OpenPeriods, but never writes to the directory, which may be read-only.
func ReadPeriods(dir string, fatal func(error)) (*Periods, error) {
	return openPeriods(disk.Scratch(vfs.Default), dir, fatal)
}

// OpenPeriods locks a data directory, and verifies the files of all its closed periods. fatal is
// called on an unrecoverable storage error.
func OpenPeriods(dir string, fatal func(error)) (*Periods, error) {
	return openPeriods(disk.Owned(vfs.Default, dir), dir, fatal)
}

func openPeriods(files vfs.FS, dir string, fatal func(error)) (*Periods, error) {
	if err := checkStopped(dir); err != nil {
		return nil, datadir.WithOwnerAdvice(err)
	}
	shards, err := host.Open(host.Options{FS: files, Dir: dir, Clock: clock.Real(), Offline: true,
		Fatal: fatal, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return nil, datadir.WithOwnerAdvice(err)
	}
	p := &Periods{shards: shards}
	if err := p.load(dir); err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return p, nil
}

func checkStopped(dir string) error {
	process, runs, err := datadir.Running(dir)
	if err != nil {
		return err
	}
	if runs {
		return fmt.Errorf("a node is running on %s%s: leave out --data-dir, or stop it",
			dir, process)
	}
	if _, err := os.Stat(filepath.Join(dir, datadir.LogMarks)); err != nil {
		return fmt.Errorf("%s is not the data directory of a node: %w", dir, err)
	}
	return backup.CheckFinished(vfs.Default, dir)
}

// load keeps the shards that have gaps in memory.
func (p *Periods) load(dir string) error {
	membership, err := cluster.ReadMembership(p.shards)
	if err != nil {
		return err
	}
	p.node = cmp.Or(membership.Number, singleNodeNumber)
	numbers, err := snapshottedShards(dir)
	if err != nil {
		return err
	}
	for _, number := range numbers {
		stored, err := p.shards.OpenStored(number)
		switch {
		case err != nil:
			return fmt.Errorf("load shard %d: %w", number, err)
		case stored == nil:
		case len(stored.Gaps()) == 0:
			stored.Close()
		default:
			p.damaged = append(p.damaged, damagedShard{stored, number})
		}
	}
	return nil
}

func snapshottedShards(dir string) (numbers []int, err error) {
	entries, err := os.ReadDir(filepath.Join(dir, datadir.Snapshots))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		number, notShard := strconv.Atoi(e.Name())
		if notShard == nil && number != host.MetaGroup {
			numbers = append(numbers, number)
		}
	}
	slices.Sort(numbers)
	return numbers, err
}

// Gaps implements period.Store. A shard's other replicas count as unavailable.
func (p *Periods) Gaps(context.Context) (all []period.Gap, _ error) {
	for _, s := range p.damaged {
		others := slices.DeleteFunc(s.Nodes(), func(node uint32) bool { return node == p.node })
		for _, found := range s.Gaps() {
			g := period.NewGap(s.number, found)
			g.Damaged = []uint32{p.node}
			g.Unavailable = others
			all = append(all, g)
		}
	}
	return all, nil
}

func (p *Periods) shardOf(g period.Gap) *host.Stored {
	i := slices.IndexFunc(p.damaged, func(s damagedShard) bool { return s.number == g.Shard })
	return p.damaged[i].Stored
}

// PutBack implements period.Store.
func (p *Periods) PutBack(_ context.Context, g period.Gap, from io.Reader, acceptOlder bool) error {
	if from == nil {
		return errors.New("only a running node can read the checkpoint")
	}
	return p.shardOf(g).PutBack(closed.ID(g.ID()), from, acceptOlder)
}

// CheckAbandon implements period.Store.
func (p *Periods) CheckAbandon(g period.Gap) error { return p.shardOf(g).CheckAbandon() }

// Abandon implements period.Store.
func (p *Periods) Abandon(_ context.Context, g period.Gap) error {
	return p.shardOf(g).Abandon(closed.ID(g.ID()))
}

// Close releases the directory.
func (p *Periods) Close() error {
	for _, s := range p.damaged {
		s.Close()
	}
	return p.shards.Close()
}
