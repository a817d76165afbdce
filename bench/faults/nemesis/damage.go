package nemesis

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/client"
)

const (
	filesDamaged       = "with damaged files"
	filesDamagedAndOff = "with damaged files, one down"

	// damageMinutes is the minimum length of a run that damages files. Their board takes ten
	// seconds to fill.
	damageMinutes = 1
	// damagedPeriodsMax is how many periods one fault damages.
	damagedPeriodsMax = 3
	// damageReadTime limits the reads that make the replicas meet the damage.
	damageReadTime = 2 * time.Second
	// damageNoticeTime is how long the status may be OK beside a corrupt file, before its node is
	// restarted.
	damageNoticeTime = 2 * time.Second
)

// unrepaired means that a replica is damaged or incomplete. It is reported as a failed check.
type unrepaired struct{ error }

// fileDamage injects the faults that damage the segments of a periodLoad.
type fileDamage struct {
	periods *periodLoad
	random  *rand.Rand
	files   int           // how many files it has damaged
	down    *process.Node // the node that the current fault has killed, or nil
}

// damageKinds returns the faults that damage files. Each lasts until the files are repaired, so
// that no other fault destroys the last intact copy.
func (w *world) damageKinds() []faultKind {
	d := w.damage
	if d == nil {
		return nil
	}
	return []faultKind{
		{name: filesDamaged, least: time.Second, most: 2 * time.Second, alone: true, files: true,
			begin: d.begin, end: d.end},
		{name: filesDamagedAndOff, least: time.Second, most: 3 * time.Second, alone: true,
			files: true, begin: d.beginWithNodeDown, end: d.end},
	}
}

func (d *fileDamage) begin(ctx context.Context, w *world, _ *process.Node) error {
	all, err := d.awaitComplete(ctx, w)
	if err != nil {
		return err
	}
	return d.damage(ctx, w, all)
}

// beginWithNodeDown first kills the node of one replica. That may have the only intact copy of a
// period, or damage of its own to find when it starts.
func (d *fileDamage) beginWithNodeDown(ctx context.Context, w *world, _ *process.Node) error {
	all, err := d.awaitComplete(ctx, w)
	if err != nil {
		return err
	}
	d.down = all[d.random.IntN(len(all))].node
	d.down.Kill()
	w.Logf("killed node %d", d.down.Number())
	return d.damage(ctx, w, all)
}

// damage damages some files, and reads all periods from every running replica.
func (d *fileDamage) damage(ctx context.Context, w *world, all []replicaFiles) error {
	for i := range all { // a rename may have replaced a file in the meantime
		if err := all[i].verify(); err != nil {
			return err
		}
	}
	d.periods.damaged.Store(true)
	for _, path := range chooseVictims(d.random, all, 1+d.random.IntN(damagedPeriodsMax)) {
		done, err := damageFile(d.random, path)
		if errors.Is(err, fs.ErrNotExist) {
			w.Logf("%s: its server has just deleted it", path)
			continue
		}
		if err != nil {
			return err
		}
		d.files++
		w.Logf("%s: %s", path, done)
	}
	d.readReplicas(ctx, all)
	return nil
}

// readReplicas makes each running replica read its own files. The reads are expected to fail.
func (d *fileDamage) readReplicas(ctx context.Context, all []replicaFiles) {
	ctx, cancel := context.WithTimeout(ctx, damageReadTime)
	defer cancel()
	ends := d.periods.ends
	_ = load.Each(ctx, len(all), len(all), func(i int) error {
		if all[i].node == d.down {
			return nil
		}
		c, err := all[i].node.Dial(ctx, client.Options{})
		if err != nil {
			return nil
		}
		defer func() { go c.Close() }() // it may wait for a shard that has no leader
		return load.Each(ctx, len(ends), len(ends), func(k int) error {
			_, _ = readPeriod(ctx, c, ends[k], client.Level(grid.Stale))
			return nil
		})
	})
}

// end waits for the repair. Reads do not touch every byte of a file, so if the status is OK while
// a file is corrupt, it restarts that node once. A node verifies its files after a start.
func (d *fileDamage) end(ctx context.Context, w *world, _ *process.Node) error {
	var restarted []*process.Node
	if d.down != nil {
		restarted = append(restarted, d.down)
		d.down = nil
		if err := fails(restarted[0], restarted[0].Rejoin(ctx)); err != nil {
			return err
		}
	}
	for {
		process.Pause(ctx, damageNoticeTime)
		all, err := w.awaitHealthyReplicas(ctx, func([]replicaFiles) error { return nil })
		if err != nil {
			return err
		}
		at := slices.IndexFunc(all, func(r replicaFiles) bool {
			return len(r.corrupt) > 0 && !slices.Contains(restarted, r.node)
		})
		if at < 0 {
			break
		}
		n := all[at].node
		w.Logf("restarting node %d, because no read has met its damage", n.Number())
		restarted = append(restarted, n)
		n.Kill()
		if err := fails(n, n.Rejoin(ctx)); err != nil {
			return err
		}
	}
	_, err := d.awaitComplete(ctx, w)
	d.periods.damaged.Store(false)
	return err
}

// awaitComplete waits until the status is OK, and every replica has all its files intact.
func (d *fileDamage) awaitComplete(ctx context.Context, w *world) ([]replicaFiles, error) {
	return w.awaitHealthyReplicas(ctx, func(all []replicaFiles) error {
		return checkComplete(all, d.periods.files)
	})
}

// awaitHealthyReplicas waits until the status is OK, and the replicas' files pass a check.
func (w *world) awaitHealthyReplicas(
	ctx context.Context, check func([]replicaFiles) error,
) (all []replicaFiles, err error) {
	err = process.Retry(ctx, repairTimeout, statusEvery, func(ctx context.Context) (err error) {
		if err := w.Cluster.Nodes[0].Healthy(ctx); err != nil {
			return err
		}
		if all, err = w.inspectReplicas(ctx); err != nil {
			return err
		}
		return check(all)
	})
	if err != nil {
		return nil, unrepaired{fmt.Errorf("after %v: %w", repairTimeout, err)}
	}
	return all, nil
}

// checkPeriods checks the closed periods and their files at the end of a run.
func (b *bench) checkPeriods(ctx context.Context) error {
	d := b.world.damage
	if d == nil {
		return nil
	}
	b.found.add(d.periods.check(ctx))
	_, err := d.awaitComplete(ctx, b.world)
	return err
}
