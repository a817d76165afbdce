package session

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// withUsers is the state that queries read. Its users may be nil.
type withUsers struct {
	*Sessions
	users grid.Users
}

var queries = grid.Handlers[withUsers]{
	KindList:      withUsers.queryList,
	KindBound:     withUsers.queryBound,
	KindAddresses: grid.Query(withUsers.queryAddresses),
	KindRemovals:  grid.Query(withUsers.queryRemovals),
	KindNaming:    grid.Query(withUsers.queryNaming),
	KindUsers:     grid.Query(withUsers.queryUsers),
	KindEnding:    grid.Query(withUsers.queryEnding),
	kindDeparture: grid.Query(withUsers.queryDeparture),
	kindHasSeat:   grid.Query(withUsers.queryHasSeat),
}

// Query answers a read-only request about sessions. On failure it returns the out buffer unchanged
// and a *fault.Error. It may run concurrently with other queries, but not with Apply. It implements
// grid.State.
func (s *Sessions) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return s.QueryNamed(nil, kind, body, out)
}

// QueryNamed is like Query, but the reply can include the username and display name. They are
// looked up in the users argument, which may be nil. It implements grid.NamedState.
func (s *Sessions) QueryNamed(
	users grid.Users, kind grid.Kind, body, out []byte,
) ([]byte, error) {
	return queries.Run(withUsers{s, users}, "sessions have no query", nil, kind, body, out)
}

func (s withUsers) queryBound(_ *grid.Turn, body, out []byte) ([]byte, error) {
	r, err := decodeConfirmRequest(new(pack.NewCursor(body)))
	if err != nil {
		return out, err
	}
	why := Bound
	e, ok := s.find(&r.User, r.Session)
	switch {
	case !ok:
		why = Ended
	case !e.isOf(r.Origin, r.Conn):
		why = Replaced
	case e.ends != 0:
		why = Detached
	}
	if why != Bound {
		return appendClosing(out, closing{why}), nil
	}
	reply := stillBound{streams: e.streams, unfollows: s.unfollows.of(r)}
	if s.users != nil {
		reply.calledAs = newCalledAs(s.users, r.User, s.users.Names(r.User))
	}
	reply.untold = reply.calledAs != calledAs{} && s.untold.Has(e)
	return appendStillBound(out, reply), nil
}

func (s *Sessions) queryAddresses(q call.UserQuery) (attached addressList, _ error) {
	s.each(&q.User, 0, func(e entry) bool {
		if e.ends == 0 {
			attached.all = append(attached.all, e.address())
		}
		return true
	})
	return attached, nil
}

// queryList appends a page of a user's sessions. It counts the sessions in a first pass, because
// the msgpack array header needs the count.
func (s *Sessions) queryList(_ *grid.Turn, body, out []byte) ([]byte, error) {
	r, err := decodeListRequest(new(pack.NewCursor(body)))
	if err == nil && r.User == (grid.ID{}) {
		err = fault.New(fault.InvalidArgument, "the body of the query names no user")
	}
	if err != nil {
		return out, err
	}
	count := 0
	s.page(&r, func(entry) { count++ })
	out = pack.AppendArray(pack.AppendArray(out, 1), count)
	s.page(&r, func(e entry) {
		out = appendListed(out, listed{e.id, e.id.Opened(), e.ends == 0, e.streams})
	})
	return out, nil
}

// page calls f for the sessions that a ListRequest asks for.
func (s *Sessions) page(r *ListRequest, f func(entry)) {
	left := ListMax
	s.each(&r.User, r.After, func(e entry) bool {
		if e.id != r.After {
			f(e)
			left--
		}
		return left > 0
	})
}

// append appends the streams as an array, in their wire form.
func (s streams) append(b []byte) []byte {
	b = pack.AppendArray(b, s.count())
	for key := range s.all {
		b = grid.AppendStream(b, key)
	}
	return b
}
