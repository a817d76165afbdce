package account_test

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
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

func TestBackendKeepsALongerSanction(t *testing.T) {
	shards, backend := slottest.New(), grid.Caller{Server: true}
	now := time.Now()
	shards.SetTime(now.UnixMicro())
	calls := shards.Client()
	user := slottest.SignUp(t, calls, "troll").User
	const day = 24 * 3600
	tomorrow := now.Add(day * time.Second).UnixMicro()
	for i, step := range []struct {
		ban     *account.BanRequest
		mute    *account.MuteRequest
		refused bool
	}{
		{ban: &account.BanRequest{User: user, Banned: true, Until: tomorrow}},
		{ban: &account.BanRequest{User: user, Banned: true, Until: tomorrow}},
		{ban: &account.BanRequest{User: user, Banned: true, Until: tomorrow - 1}, refused: true},
		{ban: &account.BanRequest{User: user, Banned: true, Reason: "aimbot"}},
		{ban: &account.BanRequest{User: user, Banned: true, Until: tomorrow}, refused: true},
		{ban: &account.BanRequest{User: user, Banned: true, Until: tomorrow, Shorten: true}},
		{ban: &account.BanRequest{User: user}},
		{mute: &account.MuteRequest{User: user, Seconds: day}},
		{mute: &account.MuteRequest{User: user, Seconds: 2 * day}},
		{mute: &account.MuteRequest{User: user, Seconds: day}, refused: true},
		{mute: &account.MuteRequest{User: user, Seconds: day, Shorten: true}},
		{mute: &account.MuteRequest{User: user}},
	} {
		var err error
		if step.ban != nil {
			_, err = call.Do(t.Context(), calls, backend, account.Ban, step.ban)
		} else {
			_, err = call.Do(t.Context(), calls, backend, account.Mute, step.mute)
		}
		if (err != nil) != step.refused || err != nil && fault.Of(err).Reason != account.ErrLonger.Reason {
			t.Fatalf("step %d: %v", i, err)
		}
	}
	x, err := (&account.Client{Calls: calls}).Get(t.Context(), user)
	if err != nil || x.Banned || x.MutedUntil != 0 {
		t.Errorf("after lifting both: %+v, %v", x, err)
	}
}
