package account

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// drawsMax is how many random usernames are tried for a new account. Even one collision is
// extremely unlikely.
const drawsMax = 3

// racesMax is the maximum number of attempts at a login. A login is retried if another request
// creates or links an account for the same identity at the same time.
const racesMax = 3

// Registration describes the account to create if a player logs in and has no account yet.
type Registration struct {
	Identity
	Name   string // username; generated if empty
	Secret []byte // password hash
}

// Login returns the account for a login identity. If there is no such account and the create
// argument is true, Login creates the account.
func (c *Client) Login(
	ctx context.Context, n Registration, create bool,
) (x *Account, created bool, err error) {
	var unknown error // error from an earlier attempt that may have taken effect anyway
	// Skip the lookup for a new player. If the replica was wrong, the leader refuses the command.
	if create && c.SeemsNew(n.Identity) {
		if x, err = c.create(ctx, n.User(), n); err == nil {
			return x, true, nil
		} else if fault.Of(err).Unknown {
			unknown = err
		} else if fault.CodeOf(err) == fault.Unavailable {
			return nil, false, err
		}
	}
	for range racesMax {
		x, created, err = c.tryLogin(ctx, n, create)
		switch {
		case err == nil:
			return x, created, nil
		case fault.Of(err).Unknown:
			unknown = err
		case fault.CodeOf(err) == fault.Aborted:
		case fault.CodeOf(err) == fault.Unavailable && unknown != nil:
			return nil, false, unknown
		default:
			return nil, false, err
		}
	}
	return nil, false, cmp.Or(unknown, err)
}

func (c *Client) tryLogin(
	ctx context.Context, n Registration, create bool,
) (x *Account, created bool, err error) {
	h := idHandle(n.User())
	x, isNew, err := c.find(ctx, h)
	if err == nil {
		err = c.played(ctx, x)
	}
	switch {
	case err == nil && x.Banned:
		return nil, false, ErrBanned
	case err == nil:
		return x, false, nil
	case fault.CodeOf(err) != fault.NotFound || !create:
		return nil, false, err
	}
	user := n.User()
	if !isNew {
		user = c.drawUser(h.slot())
	}
	x, err = c.create(ctx, user, n)
	return x, true, err
}

// create creates an account with the requested username or a random one.
func (c *Client) create(ctx context.Context, user grid.ID, n Registration) (*Account, error) {
	r := &body{user: user, identity: n.Identity, secret: n.Secret}
	f := c.fetch(grid.SlotOf(user[:]))
	if n.Name != "" {
		r.handle = nameHandle(n.Name)
		return f.account(c.reserve(ctx, KindCreate, r))
	}
	var x *Account
	var err error
	for range drawsMax {
		r.handle = nameHandle(c.drawn.take(grid.SlotOf(user[:]), c.Calls.Random))
		x, err = f.account(c.command(ctx, KindCreate, r))
		if fault.CodeOf(err) != fault.AlreadyExists {
			break
		}
	}
	return x, err
}

// drawUser returns a random user id that hashes to the given slot. Finding one takes about
// grid.Slots tries. The id is built with grid.UserID so that it is a UUIDv5, like all user ids.
func (c *Client) drawUser(at grid.Slot) grid.ID {
	for {
		var drawn grid.ID
		c.Calls.Random(drawn[:])
		if id := grid.UserID("", string(drawn[:])); grid.SlotOf(id[:]) == at {
			return id
		}
	}
}
