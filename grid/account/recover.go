package account

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
)

// This file gives an account back to a player who has lost access to it.

// supportLevel is the feature level that introduced mutes and the commands in this file.
const supportLevel = 4

// Confirm records that a player has proved to own the account's e-mail address. If secret is not
// nil, it becomes the password hash, and all of the player's sessions and logins end. The error is
// NOT_FOUND if the account no longer has the address.
func (c *Client) Confirm(ctx context.Context, user grid.ID, address string, secret []byte) error {
	return c.change(ctx, kindConfirm,
		&body{user: user, identity: Identity{Email, address}, secret: secret})
}

func (a *Accounts) confirm(t *grid.Turn, x *Account, r body) error {
	if x.identity(r.identity) < 0 {
		return errNone
	}
	if x.Verified == 0 {
		x.Verified = t.Stamp / 1_000_000
		t.Events().Add(accountVerified, event.ID(x.User))
	}
	if len(r.secret) > 0 {
		x.Secret = r.secret
		x.lockOut(t, grid.LoggedOut)
		t.Events().Add(accountLinked, event.ID(x.User), event.Text(Email))
	}
	a.setAccount(t, x)
	return nil
}

// OtherLogins returns the logins that an intruder may have linked, and that a new password does not
// affect. That excludes the game's own account service, which players cannot link.
func (x *Account) OtherLogins() []Identity {
	return slices.DeleteFunc(slices.Clone(x.Identities),
		func(i Identity) bool { return i.Provider == Email || i.Provider == JWT })
}

// Reclaim is like Confirm with a new password, and returns the account's other logins. If unlink is
// set, the same command removes them.
func (c *Client) Reclaim(
	ctx context.Context, user grid.ID, address string, secret []byte, unlink bool,
) ([]Identity, error) {
	r, err := call.Reply[reclaimReply](c.command(ctx, kindReclaim,
		&body{user: user, identity: Identity{Email, address}, secret: secret, flag: unlink}))
	return r.others, err
}

//codec:generate reply
type reclaimReply struct{ others []Identity }

func (a *Accounts) reclaim(t *grid.Turn, r body) (reply reclaimReply, _ error) {
	x := a.account(r.user)
	switch {
	case x == nil || x.identity(r.identity) < 0:
		return reply, errNone
	case r.flag && x.Banned: // the devices would be free to start new accounts
		return reply, ErrBanned
	}
	if reply.others = x.OtherLogins(); r.flag {
		for _, i := range reply.others {
			unlink(t, x, x.identity(i))
			t.Events().Add(accountUnlinked, event.ID(x.User), event.Text(i.Provider))
		}
	}
	return reply, a.confirm(t, x, r)
}

// MoveLoginRequest moves a login from the account that has it to another account, where it
// replaces any login from the same provider, except for devices. An e-mail address keeps its
// password. The former account is logged out, and may be left without a login.
//
//codec:generate request read=readMoveLogin
type MoveLoginRequest struct {
	User     grid.ID  `codec:"user"` // the account that gets the login
	Identity Identity `codec:"inline"`
}

// MoveLoginReply names the account that has lost the login.
//
//codec:generate reply
type MoveLoginReply struct {
	From grid.ID `codec:"user,nil"` // zero if the login was already moved
}

func (k handlers) moveLogin(
	ctx context.Context, _ *grid.Caller, r *MoveLoginRequest,
) (reply MoveLoginReply, _ error) {
	if err := k.Check(ctx, r.User); err != nil {
		return reply, err
	}
	from, err := k.lookUp(ctx, r.Identity)
	if fault.CodeOf(err) == fault.NotFound {
		return reply, fault.New(fault.NotFound, "no account has this login: add it instead")
	} else if err != nil || from.User == r.User {
		return reply, err
	}
	i, secret := r.Identity, []byte(nil)
	if i.Provider == Email {
		i.ID, secret = from.Email(), from.Secret
	}
	// The link checks this too, but the former account would be logged out by then.
	to, err := k.Get(ctx, r.User)
	if err != nil {
		return reply, err
	}
	if err := to.checkReplacement(i, secret); err != nil {
		return reply, err
	}
	ctx = context.WithoutCancel(ctx) // the login must not end up on neither account
	err = k.change(ctx, kindTakeIdentity, &body{user: from.User, identity: i})
	if err != nil && !fault.Of(err).Unknown { // if it did not take effect, the links fail
		return reply, err
	}
	if err = k.linkReleased(ctx, r.User, i, secret); err != nil {
		_ = k.linkReleased(ctx, from.User, i, secret) // fails if the first link took effect
		return reply, err
	}
	// Only now, because a device that logs in between the two steps would create a third account.
	_, err = k.EndOthers(ctx, from.User)
	if code := fault.CodeOf(err); code == fault.PermissionDenied || code == fault.NotFound {
		err = nil // a banned or deleted account has no sessions
	}
	return MoveLoginReply{from.User}, err
}

// linkReleased links an identity whose release may still be on its way to the identity's slot.
func (k handlers) linkReleased(ctx context.Context, user grid.ID, i Identity, secret []byte) error {
	const timeout = 5 * time.Second
	ctx, cancel := clock.WithTimeout(ctx, k.services.Clock, timeout)
	defer cancel()
	for pause := time.Millisecond; ; pause *= 2 {
		err := k.Link(ctx, user, i, secret)
		if fault.CodeOf(err) != fault.AlreadyExists || pause > timeout/4 ||
			clock.Sleep(ctx, k.services.Clock, pause) != nil {
			return err
		}
	}
}

// takeIdentity removes a login even if it is the last.
func (a *Accounts) takeIdentity(t *grid.Turn, x *Account, r body) error {
	at := x.identity(r.identity)
	if at < 0 {
		return errRace
	}
	unlink(t, x, at)
	if t.FeatureLevel >= grid.GrantLevel { // in case the node dies before the move's last step
		x.endLogins(t.Stamp)
	}
	a.setAccount(t, x)
	t.Events().Add(accountUnlinked, event.ID(x.User), event.Text(r.identity.Provider))
	return nil
}

// recreate creates a deleted account again, with the same user id but no logins. Its former tokens
// stay revoked. The identity, which may be zero, is the account's first login before the deletion.
func (a *Accounts) recreate(t *grid.Turn, r claim) error {
	switch {
	case r.handle[0] != aName || r.user == grid.SystemUser || grid.SlotOf(r.user[:]) != t.Slot:
		return fault.New(fault.InvalidArgument, "cannot create an account for %v", r.user)
	case a.account(r.user) != nil:
		return errRace
	case a.users.rows.Len() >= RowsMax:
		return errFull
	}
	if err := a.take(t, r.user, r.handle, r.until); err != nil {
		return err
	}
	own := idHandle(r.user)
	if _, isNew := a.owner(own); !r.user.IsDerived() {
		a.setOwner(own, r.user) // removes the mark of the deletion
	} else if isNew {
		a.setOwner(own, nobody) // by default, the account would own the identity behind its id
	}
	x := &Account{User: r.user, Username: string(r.handle[1:])}
	x.setCreation(-t.Stamp)
	x.endLogins(t.Stamp)
	a.setAccount(t, x)
	t.AccountChanged(x.User) // the Recorder's copy says that it is deleted
	t.Events().Add(accountCreated, event.ID(x.User), event.Text(x.Username), event.Text("import"))
	return nil
}
