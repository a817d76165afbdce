package node

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record/steplog"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
)

// Whatever has taken the cluster back in time, a restore, a forced recovery or old disks, it takes
// over what its database remembers before any node runs modules or serves players.

// reconciledSetting holds the time of the last rollback that this node knows to be reconciled, so
// that a later start needs no database.
const reconciledSetting = "reconciled"

const (
	reconcilePause = 500 * time.Millisecond
	reconcileLevel = 8 // the feature level of the commands that reconciling needs
	// skewMargin widens the period after the restored state, because the nodes' clocks differ.
	skewMargin = time.Second
)

// openPast sets Node.past.
func (n *Node) openPast() error {
	r, err := n.core.Shards.Rollback()
	if err != nil {
		return err
	}
	n.past = &steplog.Past{Clock: n.clock}
	if n.database != nil {
		n.past.Database = n.database
		// The database may have been unreachable at the start. An old disk must still pay nothing.
		compare := func(ctx context.Context) error {
			return n.core.Cluster.CompareWith(ctx, n.database)
		}
		n.database.beforeWrites.Store(&compare)
	}
	if r.To != 0 {
		isForgotten := r.At-r.To > steplog.Memory.Microseconds()
		n.past.At = r.At
		n.past.To = r.To - skewMargin.Microseconds()
		n.past.Holds = r.Holds || isForgotten || n.database == nil
	}
	return nil
}

// holdRestoredWork makes a restored cluster leave its restored work to an operator. It must precede
// the cluster's creation, so that all nodes learn of it.
func (n *Node) holdRestoredWork() error {
	r, err := n.core.Shards.Rollback()
	if err != nil {
		return err
	}
	r.Holds = true
	return n.core.Shards.RecordRollback(r)
}

// awaitReconciled returns once the cluster has caught up with its database after a rollback.
func (n *Node) awaitReconciled(ctx context.Context, s *grid.Services) error {
	at := strconv.FormatInt(n.past.At, 10)
	known, err := n.core.Shards.Setting(reconciledSetting)
	if err != nil || string(known) == at || !n.past.IsRemembered() || n.level() < reconcileLevel {
		return err
	}
	r, err := n.core.Shards.Rollback()
	if err != nil {
		return err
	}
	for {
		err := n.past.Reconcile(ctx, n.core.Cluster.Number(),
			func(ctx context.Context) error { return n.reconcileRollback(ctx, s, r) })
		if err == nil {
			return n.core.Shards.PutSetting(reconciledSetting, []byte(at))
		}
		reason := "the cluster has gone back in time, and is catching up with its database: " +
			err.Error()
		if was := n.waits.Swap(&reason); was == nil || *was != reason {
			n.log.Info("waiting for the cluster", "reason", reason)
		}
		select {
		case <-n.core.Cluster.Done():
			return n.core.Cluster.Err()
		default:
		}
		if err := clock.Sleep(ctx, n.clock, reconcilePause); err != nil {
			return err
		}
	}
}

// reconcileRollback is idempotent.
func (n *Node) reconcileRollback(ctx context.Context, s *grid.Services, r host.Rollback) error {
	if r.InPlace {
		if err := history.RecoverRunning(ctx, n.database, s.Calls); err != nil {
			return err
		}
	}
	linked := *s
	slot.Ops(&linked)
	accounts, err := account.Reinstate(ctx, &linked, n.database, n.past.To)
	if err != nil {
		return err
	}
	matches, err := n.past.FindLost(ctx)
	if err != nil {
		return err
	}
	n.log.Info("took over what the database has recorded since the restored state",
		"changed_accounts", accounts, "unfinished_matches", matches)
	return nil
}

// watchLost keeps Node.hasLost current while matches are listed as lost.
func (n *Node) watchLost(ctx context.Context) {
	// Restored matches add themselves to the list when they resume, which takes a few seconds.
	const every, settleRounds = 2 * time.Second, 30
	for round := 0; round < settleRounds || n.hasLost.Load(); round++ {
		if lost, err := n.past.ListLost(ctx, grid.ID{}, 1); err == nil {
			n.hasLost.Store(len(lost) > 0)
		}
		if !clock.Wait(n.clock, every, ctx.Done()) {
			return
		}
	}
}

// rollbackWarningTime is how long the status warns of a rollback that no restore has caused.
const rollbackWarningTime = 24 * time.Hour

func (n *Node) pastProblems() (all []cluster.Problem) {
	if n.hasLost.Load() {
		all = append(all, cluster.Problem{Check: "unsettled", Warning: true,
			Text: "reports that a restore has lost matches that had taken stakes",
			Remedy: "see 'throng admin unsettled list --kind lost', make up for their payments, " +
				"and discard them"})
	}
	r := n.core.Cluster.Rollback()
	if r.InPlace && n.clock.Micros()-r.At < rollbackWarningTime.Microseconds() {
		all = append(all, cluster.Problem{Check: "rollback", Warning: true,
			Text: "reports that the cluster has gone back in time, and may have lost writes from " +
				"after " + time.UnixMicro(r.To).UTC().Format(time.RFC3339),
			Remedy: "see 'throng admin unsettled list'; this warning ends after a day"})
	}
	return all
}

// expireWitnesses deletes what the database no longer needs to remember for a rollback.
func (n *Node) expireWitnesses(ctx context.Context, now int64) error {
	if n.database == nil {
		return nil
	}
	return errors.Join(steplog.Expire(ctx, n.database, now),
		account.ExpireChanges(ctx, n.database, now))
}
