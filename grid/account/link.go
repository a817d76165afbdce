package account

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

var errNoPassword = fault.New(fault.InvalidArgument,
	"only an e-mail address has a password: leave it out")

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
//protocol:wire user:id? provider:string id:string?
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
	// An email address from a social provider has no password, so it is not enough to log in.
	if _, hasEmail := x.of(Email); hasEmail && len(x.Secret) == 0 && len(x.Identities) == 2 &&
		i.Provider != Email {
		return done, errLast
	}
	return done, k.change(ctx, KindRemoveIdentity,
		&body{user: user, identity: i, grant: grantOf(c)})
}
