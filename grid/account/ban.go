package account

import (
	"context"
	"time"
	"unsafe"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// BanYearsMax is the maximum length of a temporary ban.
	BanYearsMax = 100
)

var errBanEnd = fault.New(fault.InvalidArgument,
	"a ban must end in the future, and within %d years", BanYearsMax)

func (k handlers) ban(ctx context.Context, c *grid.Caller, r *BanRequest) (done Done, err error) {
	user, err := c.Whom(r.User)
	switch {
	case err != nil:
		return done, err
	case r.Reason == "" && r.Until == 0:
		return done, k.Ban(ctx, user, r.Banned)
	case !r.Banned:
		return done, fault.New(fault.InvalidArgument, "lifting a ban takes no reason or end")
	}
	if err := grid.CheckText("reason", r.Reason); err != nil {
		return done, err
	}
	kind := KindSetBanned
	if r.Until != 0 && !r.Shorten && k.services.AtLevel(extendLevel) {
		kind = kindExtendBan
	}
	return done, k.change(ctx, kind, &body{user: user, flag: true, text: r.Reason, until: r.Until})
}

// setBanned applies a KindSetBanned command.
func (a *Accounts) setBanned(t *grid.Turn, x *Account, r body) error {
	const longest = BanYearsMax * 366 * 24 * time.Hour
	why, wasBanned := grid.LoggedOut, x.Banned
	if x.Banned, x.BanReason, x.BanUntil = r.flag, "", 0; x.Banned {
		if r.until != 0 && (r.until <= t.Stamp || r.until-t.Stamp > longest.Microseconds()) {
			return errBanEnd
		}
		why, x.BanReason, x.BanUntil = grid.Banned, r.text, r.until
	}
	if x.Banned || wasBanned || t.FeatureLevel < grid.GrantLevel {
		x.lockOut(t, why)
	}
	a.setAccount(t, x)
	if x.Banned != wasBanned {
		t.Events().Add(accountBanned, event.ID(x.User), event.Bool(x.Banned))
	}
	return nil
}

// banKey returns the key in Accounts.bans for an encoded account: the end of its ban or mute,
// whichever is first, followed by the user id. It returns "" if neither ends.
func banKey(user grid.ID, row string) string {
	in := pack.NewCursor(unsafe.Slice(unsafe.StringData(row), len(row)))
	if row == "" || in.Fields(accountFields) < banFields {
		return ""
	}
	x, err := parseAccount(user, row)
	if err != nil || x.BanUntil <= 0 && x.MutedUntil <= 0 {
		return ""
	}
	end := x.BanUntil
	if end <= 0 || x.MutedUntil > 0 && x.MutedUntil < end {
		end = x.MutedUntil
	}
	return textOf(end) + string(user[:])
}

// scheduleBan updates the list of temporary bans when a user's encoded account is replaced.
func (a *Accounts) scheduleBan(user grid.ID, oldRow, newRow string) {
	if key := banKey(user, oldRow); key != "" {
		a.bans.Delete(key)
	}
	if key := banKey(user, newRow); key != "" {
		a.bans.Insert(key)
	}
}

// liftExpiredBans lifts up to tickMax bans and mutes. Revoked tokens stay revoked.
func (a *Accounts) liftExpiredBans(t *grid.Turn) {
	for range tickMax {
		key, found := a.bans.Min()
		if !found || timeOf(key) > t.Stamp {
			return
		}
		x := a.account(grid.ID([]byte(key[8:])))
		if timeOf(key) == x.MutedUntil {
			a.storeMute(t, x, "", 0)
			continue
		}
		x.Banned, x.BanReason, x.BanUntil = false, "", 0
		a.setAccount(t, x)
		t.Events().Add(accountBanned, event.ID(x.User), event.Bool(false))
	}
}
