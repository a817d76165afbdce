package account

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Client finds and changes accounts, for edges. The errors of its methods are what players may
// read; that of a level at which there are no accounts yet is UNIMPLEMENTED.
type Client struct {
	Calls grid.Calls
	drawn drawn
}

// Get returns a user's account. The error is NOT_FOUND if there is none.
func (c *Client) Get(ctx context.Context, user grid.ID) (*Account, error) {
	return accountIn(c.Calls.Query(ctx, grid.SlotOf(user[:]), KindGet,
		pack.AppendBytes(pack.AppendArray(make([]byte, 0, 24), 1), user[:])))
}

// accountIn reads the reply to KindGet, and to what replies as that.
func accountIn(reply []byte, err error) (*Account, error) {
	if err != nil {
		return nil, err
	}
	x, _, err := decodeReply(reply)
	return x, err
}

// Named returns the account that has a name. The error is NOT_FOUND if there is none.
func (c *Client) Named(ctx context.Context, name string) (*Account, error) {
	if err := CheckName(name); err != nil {
		return nil, err
	}
	x, _, err := c.find(ctx, nameHandle(name))
	return x, err
}

// Of returns the account that has an identity. The error is NOT_FOUND if there is none.
func (c *Client) Of(ctx context.Context, i Identity) (*Account, error) {
	x, _, err := c.find(ctx, idHandle(i.User()))
	return x, err
}

// Never says whether a user never had an account: who logged in before there were any.
func (c *Client) Never(ctx context.Context, user grid.ID) (bool, error) {
	_, isNew, err := c.find(ctx, idHandle(user))
	if fault.CodeOf(err) == fault.NotFound {
		err = nil
	}
	return isNew, err
}

// find returns the account that has a handle. If there is none, isNew says that there never was
// one.
func (c *Client) find(ctx context.Context, h handle) (x *Account, isNew bool, err error) {
	reply, err := c.Calls.Query(ctx, h.slot(), KindFind,
		pack.AppendBytes(pack.AppendArray(nil, 1), []byte(h)))
	if err != nil {
		return nil, false, err
	}
	x, isNew, err = decodeReply(reply)
	switch {
	case err != nil:
		return nil, false, err
	case x.Username != "":
	case x.User == nobody:
		return nil, isNew, errNone
	default: // it is at another slot
		x, err = c.Get(ctx, x.User)
	}
	// Who gives a handle up, or has just taken one, knows before the handle's slot does.
	if err == nil && !x.has(h) || fault.CodeOf(err) == fault.NotFound {
		return nil, isNew, errNone
	}
	return x, false, err
}

// decodeReply reads what Query returns: an account, or who may have one at another slot. isNew
// says that nobody has the handle yet, and that there never was an account.
func decodeReply(reply []byte) (x *Account, isNew bool, err error) {
	in := pack.NewCursor(reply)
	more := in.Fields(1)
	x = new(Account)
	if in.Nil() {
		isNew = in.Bool()
		copy(x.User[:], in.Bytes())
		return x, isNew, in.End(more - 2)
	}
	if x.User, err = grid.ReadUser(&in); err == nil && more > 0 {
		err = x.decode(&in, more-accountFields)
	}
	return x, false, err
}

// Rename gives a user another name.
func (c *Client) Rename(ctx context.Context, user grid.ID, name string) error {
	if err := CheckName(name); err != nil {
		return err
	}
	_, err := c.reserve(ctx, KindSetName, &body{user: user, handle: nameHandle(name)})
	return err
}

// SetDisplayName gives a user another display name, or none.
func (c *Client) SetDisplayName(ctx context.Context, user grid.ID, name string) error {
	if err := (grid.Names{DisplayName: name}).Check(); err != nil {
		return err
	}
	return c.change(ctx, KindSetDisplayName, &body{user: user, text: name})
}

// Link gives a user one more identity to log in with, in place of another where there may be one of
// the provider. The secret is what is kept of the password that goes with it, if one does.
func (c *Client) Link(ctx context.Context, user grid.ID, i Identity, secret []byte) error {
	h := idHandle(i.User())
	_, err := c.reserve(ctx, KindAddIdentity,
		&body{user: user, handle: h, identity: i, secret: secret})
	return err
}

// Unlink takes an identity from a user, who must have another one.
func (c *Client) Unlink(ctx context.Context, user grid.ID, i Identity) error {
	return c.change(ctx, KindRemoveIdentity, &body{user: user, identity: i})
}

// Logout makes the tokens of one login void, which will have expired by a time (µs since 1970);
// with refreshOnly, those that refresh. Without a login it is all tokens of the user.
func (c *Client) Logout(
	ctx context.Context, user, login grid.ID, refreshOnly bool, until int64,
) error {
	r := &body{user: user, flag: refreshOnly, until: until}
	if login != (grid.ID{}) {
		r.secret = login[:]
	}
	return c.change(ctx, KindEndLogins, r)
}

// EndOthers ends all sessions and logins of a user, who has just logged in and is to be so once at
// a time. It returns the account, with the version that the tokens of the new login have.
func (c *Client) EndOthers(ctx context.Context, user grid.ID) (*Account, error) {
	r := body{user: user}
	return accountIn(c.Calls.Repeat(ctx, grid.SlotOf(user[:]), KindEndOthers, r.append(nil)))
}

// Ban keeps a user out, ends all sessions, and makes all tokens void; or lets the user in again.
func (c *Client) Ban(ctx context.Context, user grid.ID, banned bool) error {
	return c.change(ctx, KindSetBanned, &body{user: user, flag: banned})
}

// Shadow has others no longer notice what a user says and scores, or lets them notice it again.
func (c *Client) Shadow(ctx context.Context, user grid.ID, shadowed bool) error {
	return c.change(ctx, KindSetShadowed, &body{user: user, flag: shadowed})
}

// Delete deletes an account, and ends all its sessions. What else there is of the player stays.
func (c *Client) Delete(ctx context.Context, user grid.ID) error {
	return c.change(ctx, KindRemove, &body{user: user})
}

// reserve reserves a handle, and has the user's slot take it. It returns that slot's reply.
func (c *Client) reserve(ctx context.Context, kind grid.Kind, r *body) ([]byte, error) {
	reply, err := c.Calls.Command(ctx, r.handle.slot(), KindHold, r.append(nil))
	if err != nil {
		return nil, err
	}
	in := pack.NewCursor(reply)
	more := in.Fields(1)
	r.until = in.Int()
	if err := in.End(more); err != nil {
		return nil, err
	}
	return c.command(ctx, kind, r)
}

// command sends a command to the user's slot.
func (c *Client) command(ctx context.Context, kind grid.Kind, r *body) ([]byte, error) {
	command := c.Calls.Command
	if kind == KindCreate { // again, it finds that the account is there, as Login then does
		command = c.Calls.Repeat
	}
	return command(ctx, grid.SlotOf(r.user[:]), kind, r.append(nil))
}

// change is command for those whose reply says no more than that it was done.
func (c *Client) change(ctx context.Context, kind grid.Kind, r *body) error {
	_, err := c.command(ctx, kind, r)
	return err
}
