package account

import (
	"context"
	"unsafe"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// muteSecondsMax is the maximum length of a mute.
const muteSecondsMax = BanYearsMax * 366 * 24 * 60 * 60

// MuteRequest stops a player from sending and editing chat messages for a while. It replaces an
// earlier mute, unless that lasts longer.
//
//codec:generate request read=readMute required=2
type MuteRequest struct {
	User    grid.ID `codec:"user"`
	Seconds int64   `audit:"detail" input:"required"` // how long the mute lasts; 0 lifts it
	// a note for staff, which clients never receive
	Reason string `audit:"detail"`
	// replace a mute that lasts longer
	Shorten bool `codec:"omitempty" audit:"detail"`
}

func (r *MuteRequest) validate() error {
	if r.Seconds < 0 || r.Seconds > muteSecondsMax {
		return fault.New(fault.InvalidArgument,
			"a mute of %d seconds: use 1 to %d, or 0 to lift it", r.Seconds, muteSecondsMax)
	}
	return grid.CheckText("reason", r.Reason)
}

func (k handlers) mute(ctx context.Context, _ *grid.Caller, r *MuteRequest) (done Done, _ error) {
	kind := kindSetMuted
	if r.Seconds > 0 && !r.Shorten && k.services.AtLevel(extendLevel) {
		kind = kindExtendMute
	}
	err := k.change(ctx, kind, &body{user: r.User, text: r.Reason, until: r.Seconds})
	if err == nil {
		k.awaitGateways(ctx, r.User)
	}
	return done, err
}

// setMuted applies kindSetMuted. r.until is a number of seconds, so that only the slot's clock
// decides when the mute ends.
func (a *Accounts) setMuted(t *grid.Turn, x *Account, r body) error {
	if r.until > 0 {
		a.storeMute(t, x, r.text, t.Stamp+min(r.until, muteSecondsMax)*1_000_000)
	} else if x.MutedUntil != 0 {
		a.storeMute(t, x, "", 0)
	}
	return nil
}

func (a *Accounts) storeMute(t *grid.Turn, x *Account, reason string, until int64) {
	x.MuteReason, x.MutedUntil = reason, until
	a.setAccount(t, x)
	t.Events().Add(accountMuted, event.ID(x.User), event.Bool(until != 0))
	t.Sessions.Renamed(t, x.User) // also propagates the mute to the user's gateways
}

// MutedUntil returns when the user's mute ends, or 0. It implements grid.Users.
func (a *Accounts) MutedUntil(user grid.ID) int64 {
	row, _ := a.users.get(string(user[:]))
	in := pack.NewCursor(unsafe.Slice(unsafe.StringData(row), len(row)))
	if row == "" || in.Array() < accountFields+muteFields {
		return 0
	}
	return a.account(user).MutedUntil
}
