package nemesis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/netio/client"
)

const primaryReturns = "with a returning primary"

// returningPrimary switches over to the second host of the database URL, and then starts the first
// again. A write that a node sent there would be lost when the fault ends, and fail the checks.
func returningPrimary() faultKind {
	return faultKind{name: primaryReturns, least: 3 * time.Second, most: 6 * time.Second,
		database: true, alone: true, begin: bringBackPrimary, end: switchBack}
}

func bringBackPrimary(ctx context.Context, w *world, n *process.Node) error {
	if err := w.database.SwitchOverTo(ctx, w.spare); err != nil {
		return err
	}
	if err := w.awaitDatabase(ctx); err != nil {
		return err
	}
	if err := w.database.Start(ctx); err != nil {
		return err
	}
	// About half of the connections end, so that the pools have both old and new ones.
	err := w.spare.Exec(ctx, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
		WHERE backend_type = 'client backend' AND pid % 2 = 0 AND pid <> pg_backend_pid()`)
	if err != nil {
		return err
	}
	n.Kill()
	if err := start(ctx, w, n); err != nil {
		return err
	}
	return w.awaitDatabase(ctx)
}

// switchBack replaces the old primary's data, and makes it the primary again.
func switchBack(ctx context.Context, w *world, n *process.Node) error {
	if err := w.spare.SwitchOverTo(ctx, w.database); err != nil {
		return err
	}
	if err := w.awaitDatabase(ctx); err != nil {
		return err
	}
	status, err := n.Status(ctx)
	if alarm := status.Says("database_rollback"); alarm != "" {
		err = errors.New("after a clean switchover, " + alarm)
	}
	return fails(n, err)
}

// awaitDatabase waits until every node has written to the database.
func (w *world) awaitDatabase(ctx context.Context) error {
	for _, n := range w.Cluster.Nodes {
		err := process.Retry(ctx, repairTimeout, statusEvery, func(ctx context.Context) error {
			c, err := n.Dial(ctx, client.Options{})
			if err != nil {
				return err
			}
			defer c.Close()
			return writeObject(ctx, c, n.Number())
		})
		if err != nil {
			return fails(n, fmt.Errorf("write to the database: %w", err))
		}
	}
	return nil
}
