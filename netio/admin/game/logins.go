package game

import (
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// PlayerLoginRequest names a player's login. The id is not audited, because it may be enough to
// log in.
type PlayerLoginRequest struct {
	User     route.ID `json:"user_id" audit:"target"`
	Provider string   `json:"provider" audit:"detail"`
	ID       string   `json:"id"`
}

// AddLoginRequest adds a device id, or sets the custom id or the e-mail address and password.
type AddLoginRequest struct {
	PlayerLoginRequest
	Password string `json:"password,omitempty"`
}

func linkLogin(c *route.Call, q *AddLoginRequest) (done route.Empty, _ error) {
	x, err := affected(c, q.User)
	if err != nil {
		return done, err
	}
	i := account.Identity{Provider: q.Provider, ID: q.ID}
	// A new address hands the account to its owner, so the audit log tells it from a new password.
	if i.Provider == account.Email && strings.EqualFold(x.Email(), q.ID) {
		c.Detail("change", "password")
	} else if i.Provider == account.Email {
		c.Detail("change", "address")
	}
	_, err = route.Do(c, account.Link,
		&account.LinkRequest{User: x.User, Identity: i, Password: q.Password})
	if fault.CodeOf(err) != fault.AlreadyExists {
		return done, err
	}
	owner, unknown := route.Do(c, account.Find, &account.FindRequest{Identity: i})
	if unknown == nil && c.Actor.Has(route.PrivateRead) {
		err = fault.New(fault.AlreadyExists, "this login belongs to %q (%v): move it from there",
			owner.Username, owner.User)
	}
	return done, err
}

func unlinkLogin(c *route.Call, q *PlayerLoginRequest) (done route.Empty, _ error) {
	x, err := affected(c, q.User)
	i := account.Identity{Provider: q.Provider, ID: q.ID}
	switch {
	case err != nil:
		return done, err
	case !slices.Contains(x.Identities, i):
		return done, fault.New(fault.NotFound, "the player does not have this login")
	case i.Provider == account.Email:
		i.ID = "" // selects the stored address, even if it has capitals
	}
	_, err = route.Do(c, account.Unlink, &account.UnlinkRequest{User: x.User, Identity: i})
	if fault.CodeOf(err) == fault.PermissionDenied {
		err = invalid("this is the player's last way to log in: add another login first")
	}
	return done, err
}

// MovedLogin names the account that has lost a login.
type MovedLogin struct {
	From route.ID `json:"from_user_id,omitzero"` // omitted if the player already had the login
}

func moveLogin(c *route.Call, q *PlayerLoginRequest) (MovedLogin, error) {
	if _, err := affected(c, q.User); err != nil {
		return MovedLogin{}, err
	}
	r, err := route.Do(c, account.MoveLogin, &account.MoveLoginRequest{User: grid.ID(q.User),
		Identity: account.Identity{Provider: q.Provider, ID: q.ID}})
	c.Detail("from_user_id", route.ID(r.From))
	return MovedLogin{route.ID(r.From)}, err
}
