package account_test

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
)

func TestMuteAndBanEndApart(t *testing.T) {
	const start, second = 1e12, 1e6
	shards, staff := slottest.New(), grid.Caller{Server: true}
	shards.SetTime(start)
	calls := shards.Client()
	for name, muteSeconds := range map[string]int64{"short": 10, "long": 30} {
		user := slottest.SignUp(t, calls, name).User
		_, err := call.Do(t.Context(), calls, staff, account.Mute,
			&account.MuteRequest{User: user, Seconds: muteSeconds})
		if err == nil {
			_, err = call.Do(t.Context(), calls, staff, account.Ban,
				&account.BanRequest{User: user, Banned: true, Until: start + 20*second})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range []struct {
		at                  int64
		short, long, banned bool
	}{{9, true, true, true}, {11, false, true, true}, {21, false, true, false}, {31, false, false, false}} {
		if err := shards.Freeze()(); err != nil {
			t.Fatal(err)
		}
		shards.Tick(start + step.at*second)
		for name, muted := range map[string]bool{"short": step.short, "long": step.long} {
			x, err := (&account.Client{Calls: calls}).Named(t.Context(), name)
			if err != nil || (x.MutedUntil != 0) != muted || x.Banned != step.banned {
				t.Errorf("after %d s: %+v, %v", step.at, x, err)
			}
		}
	}
}
