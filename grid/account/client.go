package account

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account/deletions"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Client looks up and modifies accounts for the protocol handlers. Its errors are safe to show to
// players.
type Client struct {
	Calls grid.Calls
	// Events names the receivers for which Delete keeps its event. It may be nil.
	Events *event.Stream
	drawn  drawn
}

// Get returns a user's account. The error is NOT_FOUND if there is none.
func (c *Client) Get(ctx context.Context, user grid.ID) (*Account, error) {
	return accountIn(c.query(ctx, user))
}

func (c *Client) query(ctx context.Context, user grid.ID) ([]byte, error) {
	return c.Calls.Query(ctx, grid.SlotOf(user[:]), KindGet,
		call.AppendUserQuery(make([]byte, 0, 24), call.UserQuery{User: user}))
}

// accountIn decodes the account in a slot's reply. If err is not nil, it returns err instead.
func accountIn(reply []byte, err error) (*Account, error) {
	if err != nil {
		return nil, err
	}
	x, _, err := decodeReply(reply)
	return x, err
}

// Named returns the account with the given username, or a NOT_FOUND error.
func (c *Client) Named(ctx context.Context, name string) (*Account, error) {
	if err := checkStoredName(name); err != nil {
		return nil, err
	}
	x, _, err := c.find(ctx, nameHandle(name))
	return x, err
}

// Of returns the account linked to the given identity, or a NOT_FOUND error.
func (c *Client) Of(ctx context.Context, i Identity) (*Account, error) {
	x, _, err := c.find(ctx, idHandle(i.User()))
	return x, err
}

// lookUp returns the account with an identity that a person has typed. It tries an e-mail address
// as typed and then in lower case, because an imported address can contain capitals.
func (c *Client) lookUp(ctx context.Context, i Identity) (*Account, error) {
	x, err := c.Of(ctx, i)
	if fault.CodeOf(err) == fault.NotFound && i != i.folded() {
		return c.Of(ctx, i.folded())
	}
	return x, err
}

// WithEmail returns the account with an e-mail address that a person has typed.
func (c *Client) WithEmail(ctx context.Context, address string) (*Account, error) {
	return c.lookUp(ctx, Identity{Email, address})
}

// Never reports whether the user has never had an account, as is the case for users who last logged
// in before accounts were introduced.
func (c *Client) Never(ctx context.Context, user grid.ID) (bool, error) {
	_, isNew, err := c.find(ctx, idHandle(user))
	if fault.CodeOf(err) == fault.NotFound {
		err = nil
	}
	return isNew, err
}

// find returns the account that owns a username or identity. isNew is true if there is no record of
// any owner, past or present.
func (c *Client) find(ctx context.Context, h handle) (x *Account, isNew bool, err error) {
	f := c.fetch(h.slot())
	reply, err := c.Calls.Query(ctx, h.slot(), KindFind, appendFindQuery(nil, findQuery{h}))
	if err != nil {
		return nil, false, err
	}
	x, isNew, err = decodeReply(reply)
	switch {
	case err != nil:
		return nil, false, err
	case x.Username != "":
		f.keep(x, reply)
	case x.User == nobody:
		return nil, isNew, errNone
	default: // the reply holds only a user id, so fetch the account from its own slot
		x, err = c.refresh(ctx, x.User)
	}
	// The ownership record that led to this account may be stale. The account itself is always up
	// to date, so check that it really has this username or identity.
	if err == nil && !x.has(h) || fault.CodeOf(err) == fault.NotFound {
		return nil, isNew, errNone
	}
	return x, false, err
}

// decodeReply decodes the reply to an account lookup. If the account may be in another slot, only
// x.User is set. isNew is true if the requested username or identity has no recorded owner, past or
// present.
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

// Rename changes a user's username.
func (c *Client) Rename(ctx context.Context, user grid.ID, name string) error {
	if err := CheckName(name); err != nil {
		return err
	}
	_, err := c.reserve(ctx, KindSetName, &body{user: user, handle: nameHandle(name)})
	return err
}

// Reservation holds a username for a user, for ReservedFor.
type Reservation struct{ held body }

// ReserveName keeps other users from taking a username, so that a later Rename to it succeeds.
func (c *Client) ReserveName(ctx context.Context, user grid.ID, name string) (Reservation, error) {
	if err := CheckName(name); err != nil {
		return Reservation{}, err
	}
	r := body{user: user, handle: nameHandle(name)}
	err := c.hold(ctx, &r)
	return Reservation{r}, err
}

// Cancel ends a reservation early, unless another request of its user needs the name too.
func (c *Client) Cancel(ctx context.Context, r Reservation) error {
	_, err := c.Calls.Repeat(ctx, r.held.handle.slot(), KindSettle, r.held.append(nil))
	return err
}

// SetDisplayName sets a user's display name. An empty name clears it.
func (c *Client) SetDisplayName(ctx context.Context, user grid.ID, name string) error {
	if err := (grid.Names{DisplayName: name}).Check(); err != nil {
		return err
	}
	return c.change(ctx, KindSetDisplayName, &body{user: user, text: name})
}

// Link adds a login identity to an account. The new identity replaces any earlier one from the same
// provider, except that an account can have several devices. The secret argument is the password
// hash, if the identity has a password.
func (c *Client) Link(ctx context.Context, user grid.ID, i Identity, secret []byte) error {
	return c.LinkWith(ctx, grid.Grant{}, user, i, secret)
}

// LinkWith is like Link, but fails if the player's grant has been revoked.
func (c *Client) LinkWith(
	ctx context.Context, g grid.Grant, user grid.ID, i Identity, secret []byte,
) error {
	_, err := c.reserve(ctx, KindAddIdentity,
		&body{user: user, handle: idHandle(i.User()), identity: i, secret: secret, grant: g})
	return err
}

// AddEmail gives an account an e-mail address without a password, unless it has an address. It
// fails if another account has this one, or if the player's grant has been revoked.
func (c *Client) AddEmail(ctx context.Context, g grid.Grant, user grid.ID, address string) error {
	i, err := NewIdentity(Email, address)
	if err != nil {
		return err
	}
	x, err := c.Get(ctx, user)
	if err != nil || x.Email() != "" {
		return err
	}
	// The flag makes the command keep an address that the player links in the meantime.
	_, err = c.reserve(ctx, KindAddIdentity,
		&body{user: user, handle: idHandle(i.User()), identity: i, flag: true, grant: g})
	return err
}

// Logout revokes the tokens of one login, or only its refresh tokens if refreshOnly is set. The
// until argument is the time by which all of these tokens expire, in Unix microseconds. A zero
// login id revokes all of the user's tokens.
func (c *Client) Logout(
	ctx context.Context, user, login grid.ID, refreshOnly bool, until int64,
) error {
	r := &body{user: user, flag: refreshOnly, until: until}
	if login != (grid.ID{}) {
		r.secret = login[:]
	}
	return c.change(ctx, KindEndLogins, r)
}

// EndOthers ends a user's existing sessions and logins, to enforce a single login at a time. It
// returns the updated account. The new login's tokens must carry that account's Version.
func (c *Client) EndOthers(ctx context.Context, user grid.ID) (*Account, error) {
	r := body{user: user}
	return accountIn(c.Calls.Repeat(ctx, grid.SlotOf(user[:]), KindEndOthers, r.append(nil)))
}

// LoginAlone calls EndOthers for a player who has authenticated against the account x. It fails if
// x has since lost its password or a login, which may be the one that the player used.
func (c *Client) LoginAlone(ctx context.Context, x *Account) (*Account, error) {
	now, err := c.EndOthers(ctx, x.User)
	if err == nil && (!bytes.Equal(passwordID(now.Secret), passwordID(x.Secret)) ||
		slices.ContainsFunc(x.Identities, func(i Identity) bool { return now.identity(i) < 0 })) {
		return nil, fault.New(fault.Aborted, "the account's logins have just changed: log in again")
	}
	return now, err
}

// Ban bans or unbans a user. It ends the user's sessions and revokes all tokens.
func (c *Client) Ban(ctx context.Context, user grid.ID, banned bool) error {
	return c.change(ctx, KindSetBanned, &body{user: user, flag: banned})
}

// Shadow sets or lifts a user's shadow ban.
func (c *Client) Shadow(ctx context.Context, user grid.ID, shadowed bool) error {
	return c.change(ctx, KindSetShadowed, &body{user: user, flag: shadowed})
}

// Delete deletes an account and ends its sessions. It leaves the user's other data in place.
func (c *Client) Delete(ctx context.Context, user grid.ID) error {
	to := c.Events.Receivers(deletions.Event)
	return c.change(ctx, KindRemove, &body{user: user, receivers: to})
}

// reserve gives a user the username or identity in r.handle, in two steps. First it reserves
// r.handle. Then it sends the user's slot a command of the given kind, which uses the reservation.
// It returns the reply to that command.
func (c *Client) reserve(ctx context.Context, kind grid.Kind, r *body) (reply []byte, err error) {
	for range racesMax {
		if err := c.hold(ctx, r); err != nil {
			return nil, err
		}
		reply, err = c.command(ctx, kind, r)
		// A step that resumes between the two commands has an old reservation.
		if !errors.Is(err, errLate) {
			break
		}
	}
	return reply, err
}

// hold reserves r.handle, and sets r.until to the reservation's expiry.
func (c *Client) hold(ctx context.Context, r *body) error {
	held, err := call.Reply[holdReply](
		c.Calls.Command(ctx, r.handle.slot(), KindHold, r.append(nil)))
	r.until = held.until
	return err
}

// command sends a command to the user's slot.
func (c *Client) command(ctx context.Context, kind grid.Kind, r *body) ([]byte, error) {
	command := c.Calls.Command
	if kind == KindCreate { // safe to retry: Login handles an existing account
		command = c.Calls.Repeat
	}
	// No operation needs the same kind of command twice for one user.
	id := grid.StepRequest(ctx).Part(grid.MarkOf(r.user[:]) + uint32(kind))
	return command(call.WithID(ctx, id), grid.SlotOf(r.user[:]), kind, r.append(nil))
}

// change sends a command to the user's slot and discards the reply.
func (c *Client) change(ctx context.Context, kind grid.Kind, r *body) error {
	_, err := c.command(ctx, kind, r)
	return err
}

// Many looks up accounts by user id and username. It omits duplicates and unknown users.
func (c *Client) Many(
	ctx context.Context, users []grid.ID, names []string,
) ([]*Account, error) {
	return c.many(ctx, users, names, false)
}

func (c *Client) many(
	ctx context.Context, users []grid.ID, names []string, useCache bool,
) ([]*Account, error) {
	all := make([]*Account, len(users)+len(names))
	type miss struct {
		at int
		fetch
	}
	misses := make([]miss, 0, len(users))
	for i, user := range users {
		if !useCache {
			misses = append(misses, miss{at: i})
		} else if all[i] = c.cached(user); all[i] == nil {
			misses = append(misses, miss{i, c.fetch(grid.SlotOf(user[:]))})
		}
	}
	keep := func(i int, x *Account, err error) error {
		if code := fault.CodeOf(err); code == fault.NotFound || code == fault.InvalidArgument {
			return nil
		}
		all[i] = x
		return err
	}
	err := call.QueryMany(ctx, c.Calls, call.Queries{Kind: KindGet, Count: len(misses),
		Body: func(i int, b []byte) (grid.Slot, []byte) {
			user := users[misses[i].at]
			return grid.SlotOf(user[:]), call.AppendUserQuery(b, call.UserQuery{User: user})
		},
		Result: func(i int, reply []byte, err error) error {
			x, err := misses[i].account(reply, err)
			return keep(misses[i].at, x, err)
		}})
	if err == nil {
		err = call.Each(len(names), func(i int) error {
			x, err := c.Named(ctx, names[i])
			return keep(len(users)+i, x, err)
		})
	}
	if err != nil {
		return nil, err
	}
	seen := make(map[grid.ID]bool, len(all))
	return slices.DeleteFunc(all, func(x *Account) bool {
		again := x == nil || seen[x.User]
		if !again {
			seen[x.User] = true
		}
		return again
	}), nil
}

// Check returns NOT_FOUND if a user has no account. It reads the account as Cached does.
// Callers go on to store something for the user, such as a purchase, so Check also cancels a
// guest's pending removal.
func (c *Client) Check(ctx context.Context, user grid.ID) error {
	x, err := c.Cached(ctx, user)
	if err != nil || x.removal == kept {
		return err
	}
	err = c.use(ctx, user)
	if isRemoved(err) {
		return errNone
	}
	return err
}
