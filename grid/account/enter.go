package account

import (
	"unsafe"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

var errDeleted = fault.Define(fault.Unauthenticated, "account.deleted",
	"this token's account was deleted: log in again to get a new token")

// Enter returns the user id, username and display name for a new or resumed session. It fails if
// the account is banned or deleted. It implements grid.Users.
//
// Set byIdentity if id was derived from a login identity, such as a device id. If that identity is
// now linked to another account, Enter returns only that account's id. If it is linked to no
// account, Enter returns the zero id.
func (a *Accounts) Enter(id grid.ID, byIdentity bool) (
	user grid.ID, called grid.Names, err error,
) {
	if byIdentity {
		if user, _ = a.owner(idHandle(id)); user != id {
			return user, called, nil
		}
	}
	x := a.account(id)
	if x == nil {
		if _, had := a.owners.get(idHandle(id).key()); had {
			return id, called, errDeleted
		}
		// The user has no account because the token was issued before accounts were introduced. Do
		// not make up a username, since it might belong to another user.
		return id, called, nil
	}
	if x.Banned {
		return id, called, ErrBanned
	}
	if x.removal == locked {
		return id, called, errRemoving
	}
	return id, x.Names, nil
}

// Shadowed reports whether the user is shadow-banned. It implements grid.Users.
func (a *Accounts) Shadowed(user grid.ID) bool {
	row, found := a.users.get(string(user[:]))
	if !found {
		return false
	}
	in := pack.NewCursor(unsafe.Slice(unsafe.StringData(row), len(row)))
	if in.Array() < accountFields+shadowedFields {
		return false // fast path: the row is too short to contain the shadow ban flag
	}
	return a.account(user).Shadowed
}

// Names returns the user's username and display name. It avoids allocating, because it is called
// for every presence. It implements grid.Users.
func (a *Accounts) Names(user grid.ID) (n grid.Names) {
	row, _ := a.users.get(string(user[:]))
	return namesIn(row)
}

// namesIn returns the username and display name in an encoded account. An empty row has no names.
func namesIn(row string) (n grid.Names) {
	if row == "" {
		return n
	}
	in := pack.NewCursor(unsafe.Slice(unsafe.StringData(row), len(row)))
	more := in.Fields(accountFields)
	// The names alias the stored row, which is safe because rows are immutable.
	n.Username = pack.View(in.String())
	if more >= renamedFields && in.End(accountFields-1) == nil {
		n.DisplayName = pack.View(in.String())
	}
	return n
}
