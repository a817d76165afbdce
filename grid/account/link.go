package account

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// workingLoginLevel is the feature level from which the commands that link and unlink keep a login
// that works.
const workingLoginLevel = 7

var (
	errNoPassword = fault.New(fault.InvalidArgument,
		"only an e-mail address has a password: leave it out")
	errReplacesLast = fault.New(fault.FailedPrecondition, "this e-mail address has no password, "+
		"and would replace the account's last way to log in: add another login first")
	errHasEmail = fault.New(fault.AlreadyExists, "the account already has an e-mail address")
)

// hasLoginBesides reports whether the player could still log in without the given identity. An
// e-mail address from a social provider has no password, so it does not count.
func (x *Account) hasLoginBesides(lost Identity) bool {
	return slices.ContainsFunc(x.Identities, func(i Identity) bool {
		works := i.Provider != Email || len(x.Secret) > 0
		return works && i != lost
	})
}

// checkReplacement returns an error if linking i would take away the account's last working login.
// Only an e-mail address without a password can do that.
func (x *Account) checkReplacement(i Identity, secret []byte) error {
	if i.Provider != Email || len(secret) > 0 {
		return nil
	}
	old, found := x.of(Email)
	if found && old != i && len(x.Secret) > 0 && !x.hasLoginBesides(old) {
		return errReplacesLast
	}
	return nil
}

// LinkRequest adds a login identity to an account. Except for devices, it replaces any existing
// identity from the same provider. An e-mail address requires a password; linking the same address
// again changes the password.
//
//codec:generate request
type LinkRequest struct {
	// defaults to the caller; only a backend may name another user
	User     grid.ID  `codec:"user,nil"`
	Identity Identity `codec:"inline"`
	Password string   `codec:"nil"`
}

func readLink(in *pack.Cursor, n int) (*LinkRequest, error) {
	r := new(LinkRequest)
	return r, readUserTexts(in, n, 3, &r.User, &r.Identity.Provider, &r.Identity.ID, &r.Password)
}

// UnlinkRequest removes a login identity from an account. The id is optional except for devices.
// The last identity cannot be removed.
//
//protocol:wire User:id? Provider:string ID:string?
type UnlinkRequest struct {
	User     grid.ID  // defaults to the caller; only a backend may name another user
	Identity Identity `codec:"inline"`
}

// Fields is the number of fields that Append appends.
func (r *UnlinkRequest) Fields() int { return 3 }

// Append appends the fields of the request.
func (r *UnlinkRequest) Append(b []byte) []byte {
	b = pack.AppendString(grid.AppendWhom(b, r.User), r.Identity.Provider)
	if r.Identity.ID == "" {
		return pack.AppendNil(b)
	}
	return pack.AppendString(b, r.Identity.ID)
}

func readUnlink(in *pack.Cursor, n int) (*UnlinkRequest, error) {
	r := new(UnlinkRequest)
	return r, readUserTexts(in, n, 2, &r.User, &r.Identity.Provider, &r.Identity.ID)
}

func (k handlers) link(ctx context.Context, c *grid.Caller, r *LinkRequest) (done Done, err error) {
	user, err := c.Whom(r.User)
	if err != nil {
		return done, err
	}
	i, err := NewIdentity(r.Identity.Provider, r.Identity.ID)
	if err != nil {
		return done, err
	}
	var secret []byte
	if i.Provider == Email {
		secret, err = k.hashNew(ctx, r.Password)
	} else if r.Password != "" {
		err = errNoPassword
	}
	if err != nil {
		return done, err
	}
	return done, k.LinkWith(ctx, grantOf(c), user, i, secret)
}

func grantOf(c *grid.Caller) grid.Grant {
	if c.Peer == nil {
		return grid.Grant{}
	}
	return c.Peer.Grant
}

// hashNew validates and hashes a new password.
func (k handlers) hashNew(ctx context.Context, password string) (secret []byte, err error) {
	if err := CheckPassword(password); err != nil {
		return nil, err
	}
	return k.HashPassword(ctx, password)
}

func (k handlers) unlink(
	ctx context.Context, c *grid.Caller, r *UnlinkRequest,
) (done Done, err error) {
	user, err := c.Whom(r.User)
	if err != nil {
		return done, err
	}
	i := r.Identity.folded()
	switch {
	case i.Provider == Device && i.ID == "":
		return done, fault.New(fault.InvalidArgument, "A device ID must be supplied.")
	case !Known(i.Provider), i.Provider == JWT,
		IsSocial(i.Provider) && !c.Server: // players must not bypass hooks such as UnlinkApple
		return done, errProvider
	}
	x, err := k.Get(ctx, user)
	if err != nil {
		return done, err
	}
	if i.ID == "" {
		found := false
		if i, found = x.of(i.Provider); !found {
			return done, nil // as in Nakama, having nothing to unlink is a success
		}
	}
	// Below workingLoginLevel, the command protects only an account's sole identity.
	if len(x.Identities) > 1 && !x.hasLoginBesides(i) {
		return done, errLast
	}
	return done, k.change(ctx, KindRemoveIdentity,
		&body{user: user, identity: i, grant: grantOf(c)})
}
