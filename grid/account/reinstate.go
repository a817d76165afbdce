package account

import (
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

const kindReinstate grid.Kind = 0x05c6

const reinstateLevel = 8

// reinstateCommand gives an account the sanctions, password and revocations of a later copy, and
// takes away the logins that the copy does not have.
//
//codec:generate command
type reinstateCommand struct {
	user grid.ID
	row  string `codec:"bytes"`
}

// Reinstate repeats the changes to accounts that the database has recorded since a time in Unix µs.
// Names stay as they are. It is idempotent, and returns the number of accounts. The services must
// have been given to slot.Ops.
func Reinstate(
	ctx context.Context, s *grid.Services, database record.Store, since int64,
) (count int, _ error) {
	var rows []change
	recent := record.Range{Index: byTime, From: []record.Value{record.Int(since)}}
	for row, err := range record.Rows(ctx, database, Changes, recent) {
		var later change
		if err == nil {
			later, err = parseChange(row)
		}
		if err != nil {
			return 0, err
		}
		rows = append(rows, later)
	}
	// One account may have got a login that another has lost, so all lose theirs first. The second
	// round sets the password of an address that has been linked in between.
	type step func(context.Context, *grid.Services, change) error
	for _, step := range []step{reinstate, relink, reinstate, reinstateData} {
		err := call.Each(len(rows), func(i int) error { return step(ctx, s, rows[i]) })
		if err != nil {
			return 0, err
		}
	}
	return len(rows), nil
}

func reinstate(ctx context.Context, s *grid.Services, later change) error {
	var err error
	if len(later.encoded) == 0 {
		err = (&Client{Calls: s.Calls}).Delete(ctx, later.user) // its event has been sent before
	} else {
		command := appendReinstateCommand(nil, reinstateCommand{later.user, string(later.encoded)})
		_, err = s.Calls.Repeat(ctx, grid.SlotOf(later.user[:]), kindReinstate, command)
	}
	if err != nil && fault.CodeOf(err) != fault.NotFound {
		return fmt.Errorf("reinstate the account %v: %w", later.user, err)
	}
	return nil
}

// reinstateData deletes or hides what other features have in their slots, such as scores.
func reinstateData(ctx context.Context, s *grid.Services, later change) error {
	if len(later.encoded) == 0 {
		return s.DeleteUser(ctx, later.user)
	}
	x, err := parseAccount(later.user, string(later.encoded))
	if err != nil || !x.Shadowed {
		return err
	}
	return s.ShadowUser(ctx, x.User, true)
}

// relink gives an account the logins of its copy. It creates a lost account only if that has a
// sanction, which the player would otherwise shed by logging in again.
func relink(ctx context.Context, s *grid.Services, row change) error {
	if len(row.encoded) == 0 {
		return nil
	}
	c := Client{Calls: s.Calls}
	later, err := parseAccount(row.user, string(row.encoded))
	if err != nil {
		return err
	}
	x, err := c.Get(ctx, later.User)
	if fault.CodeOf(err) == fault.NotFound {
		if later.Sanctions() == (Sanctions{}) {
			return nil
		}
		x = new(Account)
		err = c.Restore(ctx, later.User, later.Username, Identity{}, Sanctions{}, "")
		if fault.CodeOf(err) == fault.AlreadyExists { // a restored account has the name
			err = c.Restore(ctx, later.User, later.User.String(), Identity{}, Sanctions{}, "")
		}
	}
	for _, i := range later.Identities {
		if err != nil || x.identity(i) >= 0 {
			continue
		}
		var secret []byte
		if i.Provider == Email {
			secret = later.Secret
		}
		err = c.Link(ctx, later.User, i, secret)
		if fault.CodeOf(err) == fault.AlreadyExists { // its release may be on its way
			err = handlers{Client: &c, services: *s}.linkReleased(ctx, later.User, i, secret)
		}
		if err != nil && !fault.Of(err).Unknown && fault.Of(err).Retry == 0 {
			err = nil // no retry can help, and one login must not keep the game closed
		}
	}
	return err
}

func (a *Accounts) reinstate(t *grid.Turn, c reinstateCommand) error {
	later, err := parseAccount(c.user, c.row)
	if err != nil {
		return fault.New(fault.InvalidArgument, "the copy of an account is invalid")
	}
	x := a.account(c.user)
	if x == nil {
		return errNone
	}
	for at, login := range slices.Backward(x.Identities) {
		if later.identity(login) < 0 {
			unlink(t, x, at)
		}
	}
	if x.Email() != "" {
		x.Secret = later.Secret
		x.Verified = later.Verified
	}
	isRevoked := later.Version > x.Version
	if later.Version >= x.Version { // otherwise the copy has missed a revocation
		x.Version = later.Version
		x.revoked = later.revoked
	}
	x.Banned = later.Banned
	x.BanReason = later.BanReason
	x.BanUntil = later.BanUntil
	x.Shadowed = later.Shadowed
	x.MuteReason = later.MuteReason
	x.MutedUntil = later.MutedUntil
	a.setAccount(t, x)
	if isRevoked || x.Banned {
		t.Sessions.EndAll(t, x.User, grid.LoggedOut)
	}
	t.Sessions.Renamed(t, x.User) // also propagates the shadow ban and the mute
	return nil
}
