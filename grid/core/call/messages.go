package call

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Reply decodes the result of Calls.Query, Calls.Command or Calls.Repeat. If err is not nil, it
// returns err instead.
func Reply[R interface{ Codec() pack.Codec[R] }](body []byte, err error) (reply R, _ error) {
	if err != nil {
		return reply, err
	}
	return reply.Codec().Parse(body)
}

// UserQuery is the body of an internal query or command that names one user.
//
//codec:generate command append=AppendUserQuery decode=DecodeUserQuery
type UserQuery struct {
	User grid.ID `codec:"user"`
}

// PageQuery is the body of an internal query for a page of a slot's users.
//
//codec:generate command append=AppendPageQuery
type PageQuery struct {
	After grid.ID `codec:"user,nil"` // the last user of the previous page, or zero
}

// BoolReply is the reply to an internal query or command that answers yes or no.
//
//codec:generate reply
type BoolReply struct{ Yes bool }
