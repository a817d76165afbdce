// Package renamer updates the names on leaderboards after players have changed them.
//
// Finding a player's records takes a query to every slot, and many games rename each new player.
// The node that leads the slot of package renames therefore sends the queue in batches. A batch
// leaves the queue once the boards have it, so it is sent again after a failure or a crash.
package renamer

import (
	"context"
	"log/slog"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/renames"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const (
	pause   = time.Second
	timeout = 30 * time.Second // for one batch
)

// Run sends renames whenever leads reports that this node leads renames.Home, until ctx ends.
func Run(ctx context.Context, s *grid.Services, leads func() bool, log *slog.Logger) {
	for more := false; more || clock.Sleep(ctx, s.Clock, pause) == nil; {
		more = leads()
		if more {
			var err error
			if more, err = sendBatch(ctx, s, log); err != nil && ctx.Err() == nil && leads() {
				log.Warn("updating names on leaderboards failed, and is retried", "error", err)
			}
		}
	}
}

// sendBatch sends the start of the queue, and reports whether a full batch may follow.
func sendBatch(ctx context.Context, s *grid.Services, log *slog.Logger) (more bool, _ error) {
	ctx, cancel := clock.WithTimeout(ctx, s.Clock, timeout)
	defer cancel()
	page, err := renames.Next(ctx, s.Calls)
	batch := page.Renames
	if err != nil || len(batch) == 0 {
		return false, err
	} else if page.Long {
		log.Warn("many renames are waiting, so scores get their players' new names late")
	}
	last, more := batch[len(batch)-1], len(batch) == renames.PageMax
	if !more || s.Clock.Micros()-last.Stamp < pause.Microseconds() {
		_ = clock.Sleep(ctx, s.Clock, pause) // a score with the old name may still be on its way
	}
	if err = send(ctx, s.Calls, batch); err == nil {
		err = renames.Remove(ctx, s.Calls, last)
	}
	return more && err == nil, err
}

// send looks up the current names, so that repeating it does no harm.
func send(ctx context.Context, calls grid.Calls, batch []renames.Rename) error {
	users := make([]grid.ID, len(batch))
	for i := range batch {
		users[i] = batch[i].User
	}
	accounts, err := (&account.Client{Calls: calls}).Many(ctx, users, nil)
	if err != nil {
		return err
	}
	names := make(map[grid.ID]grid.Names, len(accounts))
	for _, x := range accounts {
		names[x.User] = x.Names
	}
	var all []leaderboard.Renaming
	for _, r := range batch {
		if now, exists := names[r.User]; exists {
			all = append(all, leaderboard.Renaming{Owner: r.User, Was: r.Was, Names: now})
		}
	}
	if len(all) == 0 {
		return nil
	}
	return leaderboard.Rename(ctx, calls, all...)
}
