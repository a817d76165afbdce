package grid

import (
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

var (
	errOtherUser = fault.New(fault.PermissionDenied,
		"a request about another user requires a server key")
	errUserRequired = fault.New(fault.InvalidArgument, "a backend must specify a user")
)

// ServersUser returns the user id that all backends share.
func ServersUser() ID { return UserID("server", "server") }

// AppendWhom appends a request's target user. The zero id means the caller and is encoded as nil.
func AppendWhom(b []byte, user ID) []byte {
	if user == (ID{}) {
		return pack.AppendNil(b)
	}
	return pack.AppendBytes(b, user[:])
}

// ReadWhom decodes a request's target user. Nil decodes as the zero id, which means the caller.
func ReadWhom(in *pack.Cursor) (user ID, err error) {
	if in.Nil() {
		return user, nil
	}
	return ReadUser(in)
}

// Whom resolves a request's target user, where the zero id means the caller. A player may target
// only their own user, and a backend must name one.
func (c *Caller) Whom(user ID) (ID, error) {
	switch {
	case c.Server && user == (ID{}):
		return user, errUserRequired
	case c.Server:
		return user, nil
	case user != (ID{}) && user != c.User:
		return user, errOtherUser
	}
	return c.User, nil
}

// SystemUser stands for Nakama's system user, whose id is zero, as the owner of a wallet, a profile
// or a score. It has no account.
var SystemUser = ID{10: 's', 'y', 's', 't', 'e', 'm'}

// OrSystem returns id, or SystemUser if id is zero.
func (id ID) OrSystem() ID {
	if id == (ID{}) {
		return SystemUser
	}
	return id
}

// ForNakama reverses OrSystem.
func (id ID) ForNakama() ID {
	if id == SystemUser {
		return ID{}
	}
	return id
}
