package nemesis

import (
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/bench/process"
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
	if err := w.awaitWrites(ctx, 1, writeObject); err != nil {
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
	return w.awaitWrites(ctx, 1, writeObject)
}

// switchBack replaces the old primary's data, and makes it the primary again.
func switchBack(ctx context.Context, w *world, n *process.Node) error {
	if err := w.spare.SwitchOverTo(ctx, w.database); err != nil {
		return err
	}
	if err := w.awaitWrites(ctx, 1, writeObject); err != nil {
		return err
	}
	status, err := n.Status(ctx)
	if alarm := status.Says("database_rollback"); alarm != "" {
		err = errors.New("after a clean switchover, " + alarm)
	}
	return fails(n, err)
}
