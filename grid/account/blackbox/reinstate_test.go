package account_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record/memory"
)

type accountChange func(context.Context, *account.Client, grid.ID) error

var accountChanges = []accountChange{
	func(ctx context.Context, c *account.Client, user grid.ID) error { return c.Ban(ctx, user, true) },
	func(ctx context.Context, c *account.Client, user grid.ID) error { return c.Ban(ctx, user, false) },
	func(ctx context.Context, c *account.Client, user grid.ID) error { return c.Shadow(ctx, user, true) },
	func(ctx context.Context, c *account.Client, user grid.ID) error { return c.Shadow(ctx, user, false) },
	func(ctx context.Context, c *account.Client, user grid.ID) error {
		_, err := c.EndOthers(ctx, user)
		return err
	},
	func(ctx context.Context, c *account.Client, user grid.ID) error { return c.Delete(ctx, user) },
}

func standingOf(ctx context.Context, c *account.Client, user grid.ID) string {
	x, err := c.Get(ctx, user)
	if err != nil {
		return fault.CodeOf(err).String()
	}
	return fmt.Sprintf("%+v, version %d", x.Sanctions(), x.Version)
}

// TestRestoreKeepsSanctions stops changing one of two equal grids, and gives it the other one's database.
func TestRestoreKeepsSanctions(t *testing.T) {
	const players = 3
	rapid.Check(t, func(r *rapid.T) {
		steps := rapid.SliceOfN(rapid.IntRange(0, players*len(accountChanges)-1), 1, 12).Draw(r, "steps")
		kept := rapid.IntRange(0, len(steps)-1).Draw(r, "steps in the backup")
		var got, want []string
		synctest.Test(t, func(t *testing.T) {
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			lost, restored := slottest.New(), slottest.New()
			before, after := &account.Client{Calls: lost.Client()}, &account.Client{Calls: restored.Client()}
			var users []grid.ID
			for i := range players {
				slottest.SignUp(t, after.Calls, fmt.Sprint("player", i))
				users = append(users, slottest.SignUp(t, before.Calls, fmt.Sprint("player", i)).User)
			}
			database, err := memory.New(account.Changes)
			slottest.Must(t, err)
			recorder := account.NewRecorder(clock.Real())
			go recorder.Run(ctx, before.Calls, database)
			var since int64
			for i, step := range steps {
				time.Sleep(time.Second)
				user, change := users[step%players], accountChanges[step/players]
				if i < kept {
					_ = change(ctx, after, user) // the account may be banned or deleted
				} else if i == kept {
					since = time.Now().UnixMicro()
				}
				_ = change(ctx, before, user)
				recorder.Note([]grid.ID{user}, func() {})
				synctest.Wait()
			}

			services := grid.Services{Calls: after.Calls, Records: restored.Records(), Clock: clock.Real()}
			slot.Ops(&services)
			for range 2 { // a node may stop in the middle, and begin again
				_, err := account.Reinstate(ctx, &services, database, since)
				slottest.Must(t, err)
			}
			for _, user := range users {
				got = append(got, standingOf(ctx, after, user))
				want = append(want, standingOf(ctx, before, user))
			}
		})
		if fmt.Sprint(got) != fmt.Sprint(want) {
			r.Fatalf("after the restore, the accounts are %q, want %q", got, want)
		}
	})
}
