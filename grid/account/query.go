package account

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
)

var queries = grid.Handlers[*Accounts]{
	KindGet:        (*Accounts).get,
	KindFind:       (*Accounts).find,
	KindSome:       grid.Query((*Accounts).some),
	kindSearch:     grid.Query((*Accounts).search),
	kindCensus:     grid.Query((*Accounts).census),
	kindReadImport: (*Accounts).readImport,
	kindLastSeen:   grid.Query((*Accounts).lastSeen),
	kindIdleGuests: grid.Query((*Accounts).idleGuests),
}

// Query answers one query about accounts. It implements grid.State.
func (a *Accounts) Query(kind grid.Kind, b, out []byte) ([]byte, error) {
	return queries.Run(a, "accounts have no query", nil, kind, b, out)
}

// get answers a query for a user's account. Token checks make this query, so for speed the
// encoded account is copied into the reply without being decoded.
func (a *Accounts) get(_ *grid.Turn, b, out []byte) ([]byte, error) {
	q, err := call.DecodeUserQuery(new(pack.NewCursor(b)))
	if err != nil {
		return out, err
	}
	row, found := a.users.get(string(q.User[:]))
	if !found {
		return out, errNone
	}
	const shortArray, headBytes = 0x90, 32 // a msgpack fixarray holds its length in the first byte
	if row[0]&0xf0 != shortArray {
		return a.account(q.User).appendReply(out), nil
	}
	out = pack.AppendArray(slices.Grow(out, headBytes+len(row)), 1+int(row[0]-shortArray))
	return append(pack.AppendBytes(out, q.User[:]), row[1:]...), nil
}

//codec:generate command
type findQuery struct {
	handle handle `codec:"handle,bytes"`
}

// find looks up the owner of a username or identity, and has three possible replies:
//
//   - the owner's account, if it is in this slot
//   - only the owner's user id, if the account is in another slot
//   - nil and a flag, if there is no owner. The flag is true unless an earlier owner is recorded.
func (a *Accounts) find(_ *grid.Turn, b, out []byte) ([]byte, error) {
	q, err := decodeFindQuery(new(pack.NewCursor(b)))
	if err != nil || q.handle == "" {
		return out, cmp.Or(err, error(errNoHandle))
	}
	user, isNew := a.owner(q.handle)
	if user == nobody {
		out = pack.AppendBool(pack.AppendNil(pack.AppendArray(out, 3)), isNew)
		was, _ := a.reservation(q.handle)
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
