package account

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Query answers KindGet with an account, and KindSome with a page of user ids. KindFind looks up
// the owner of a username or identity, and has three possible replies:
//
//   - the owner's account, if it is in this slot
//   - only the owner's user id, if the account is in another slot
//   - nil and a flag, if there is no owner. The flag is true unless an earlier owner is recorded.
func (a *Accounts) Query(kind grid.Kind, b, out []byte) ([]byte, error) {
	switch kind {
	case KindSome:
		return a.some(b, out)
	case kindSearch:
		return a.search(b, out)
	case kindReadImport:
		return a.readImport(b, out)
	case kindCensus:
		return a.census(b, out)
	}
	if kind != KindGet && kind != KindFind {
		return out, fault.New(fault.Unimplemented, "accounts have no query %#04x", uint16(kind))
	}
	in := pack.NewCursor(b)
	more := in.Fields(1)
	var user grid.ID
	var h handle
	var err error
	if kind == KindFind {
		h, err = readHandle(&in)
	} else {
		user, err = grid.ReadUser(&in)
	}
	switch err = cmp.Or(err, in.End(more)); {
	case err != nil:
		return out, fault.Of(err)
	case kind == KindFind:
		return a.find(h, out)
	}
	return a.get(user, out)
}

// get answers a query for a user's account. Every HTTP request makes this query, so for speed the
// encoded account is copied into the reply without being decoded.
func (a *Accounts) get(user grid.ID, out []byte) ([]byte, error) {
	row, found := a.users.get(string(user[:]))
	if !found {
		return out, errNone
	}
	const shortArray, headBytes = 0x90, 32 // a msgpack fixarray holds its length in the first byte
	if row[0]&0xf0 != shortArray {
		return a.account(user).appendReply(out), nil
	}
	out = pack.AppendArray(slices.Grow(out, headBytes+len(row)), 1+int(row[0]-shortArray))
	return append(pack.AppendBytes(out, user[:]), row[1:]...), nil
}

func (a *Accounts) find(h handle, out []byte) ([]byte, error) {
	if h == "" {
		return out, fault.New(fault.InvalidArgument, "an account without a name or identity")
	}
	user, isNew := a.owner(h)
	if user == nobody {
		out = pack.AppendBool(pack.AppendNil(pack.AppendArray(out, 3)), isNew)
		was, _ := a.reservation(h)
		return pack.AppendBytes(out, was.user[:]), nil
	}
	if x := a.account(user); x != nil {
		return x.appendReply(out), nil
	}
	return pack.AppendBytes(pack.AppendArray(out, 1), user[:]), nil
}

func (x *Account) appendReply(out []byte) []byte {
	return x.append(pack.AppendBytes(pack.AppendArray(out, 1+x.fields()), x.User[:]))
}
