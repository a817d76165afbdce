// Package renamer updates the names on leaderboards after players have changed them.
//
// Finding a player's records takes a query to every slot, and many games rename each new player.
// A node therefore collects its renames, and sends them together at most every two seconds. It
// retries after a failure. Renames that are waiting when a node crashes are lost, and those records
// keep the old name until their next score. A Renamer is safe for concurrent use.
package renamer

import (
	"context"
	"log/slog"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const (
	waitingMax = 1 << 14 // renames that wait on one node
	pause      = 2 * time.Second
	timeout    = 30 * time.Second
)

// Renamer holds the renames that a node has yet to send to the boards.
type Renamer struct {
	services *grid.Services
	log      *slog.Logger
	waiting  chan leaderboard.Renaming
}

// New returns a Renamer. The services must be complete before Run is called.
func New(s *grid.Services, log *slog.Logger) *Renamer {
	return &Renamer{s, log, make(chan leaderboard.Renaming, waitingMax)}
}

// Add implements grid.Services.Renamed.
func (r *Renamer) Add(user grid.ID, was string) {
	if !r.services.AtLevel(leaderboard.EditLevel) {
		return
	}
	select {
	case r.waiting <- leaderboard.Renaming{Owner: user, Was: was}:
	default:
		r.log.Warn("too many renames are waiting, so a player's scores keep the old name",
			"user", user)
	}
}

// Run sends renames until ctx ends.
func (r *Renamer) Run(ctx context.Context) {
	for {
		select {
		case first := <-r.waiting:
			r.flush(ctx, []leaderboard.Renaming{first})
			_ = clock.Sleep(ctx, r.services.Clock, pause)
		case <-ctx.Done():
			return
		}
	}
}

// Drain sends the renames that are waiting.
func (r *Renamer) Drain(ctx context.Context) { r.flush(ctx, nil) }

func (r *Renamer) flush(ctx context.Context, batch []leaderboard.Renaming) {
	for more := true; more; batch = nil {
		for more && len(batch) < leaderboard.RenamesMax {
			select {
			case next := <-r.waiting:
				batch = append(batch, next)
			default:
				more = false
			}
		}
		if err := r.send(ctx, batch); err != nil {
			r.log.Warn("updating names on leaderboards failed, and is retried", "error", err)
			for _, x := range batch {
				r.Add(x.Owner, x.Was)
			}
			return
		}
	}
}

// send looks up the current names, so that renames may arrive in any order.
func (r *Renamer) send(ctx context.Context, batch []leaderboard.Renaming) error {
	if len(batch) == 0 {
		return nil
	}
	ctx, cancel := clock.WithTimeout(ctx, r.services.Clock, timeout)
	defer cancel()
	users := make([]grid.ID, len(batch))
	for i := range batch {
		users[i] = batch[i].Owner
	}
	accounts, err := (&account.Client{Calls: r.services.Calls}).Many(ctx, users, nil)
	if err != nil {
		return err
	}
	var all []leaderboard.Renaming
	for _, x := range accounts {
		for _, b := range batch {
			if b.Names = x.Names; b.Owner == x.User {
				all = append(all, b)
			}
		}
	}
	return leaderboard.Rename(ctx, r.services.Calls, all...)
}
