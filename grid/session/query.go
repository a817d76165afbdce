package session

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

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
	in := pack.NewCursor(body)
	n := in.Array()
	switch kind {
	case KindBound:
		return s.queryBound(users, &in, n, out)
	case KindAddresses:
		return s.queryAddresses(&in, n, out)
	case KindRemovals:
		return s.queryRemovals(&in, n, out)
	case kindHasSeat:
		return s.queryHasSeat(&in, n, out)
	case KindNaming:
		return s.queryNaming(&in, n, out)
	case KindList:
		return s.queryList(&in, n, out)
	case KindUsers:
		return s.queryUsers(&in, n, out)
	}
	return out, fault.New(fault.Unimplemented, "sessions have no query %#04x", uint16(kind))
}

func (s *Sessions) queryBound(
	users grid.Users, in *pack.Cursor, n int, out []byte,
) ([]byte, error) {
	var r ConfirmRequest
	if err := cmp.Or(in.Err(), r.decode(in, n)); err != nil {
		return out, fault.Of(err)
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
		return pack.AppendUint(pack.AppendArray(out, 1), uint64(why)), nil
	}
	var called calledAs
	if users != nil {
		called.Names, called.shadowed = users.Names(r.User), users.Shadowed(r.User)
	}
	fields := 2
	if called.fields() > 0 {
		fields = 3 + called.fields()
	}
	out = pack.AppendUint(pack.AppendArray(out, fields), uint64(why))
	out = e.streams.append(pack.AppendArray(out, e.streams.count()))
	if fields > 2 {
		out = called.append(pack.AppendBool(out, s.untold.Has(e)))
	}
	return out, nil
}

func (s *Sessions) queryAddresses(in *pack.Cursor, n int, out []byte) ([]byte, error) {
	user, err := readUserOf(in, n, 1)
	if err != nil {
		return out, fault.Of(err)
	}
	var attached []grid.Address
	s.each(&user, 0, func(e entry) bool {
		if e.ends == 0 {
			attached = append(attached, e.address())
		}
		return true
	})
	return appendAddressList(out, addressList{attached}), nil
}

func (s *Sessions) queryList(in *pack.Cursor, n int, out []byte) ([]byte, error) {
	var r ListRequest
	err := cmp.Or(in.Err(), r.decode(in, n))
	if err == nil && r.User == (grid.ID{}) {
		err = fault.New(fault.InvalidArgument, "the body of the query names no user")
	}
	if err != nil {
		return out, fault.Of(err)
	}
	return s.list(&r, out), nil
}

// list appends a page of a user's sessions. It counts the sessions in a first pass, because the
// msgpack array header needs the count.
func (s *Sessions) list(r *ListRequest, out []byte) []byte {
	count := 0
	s.page(r, func(entry) { count++ })
	out = pack.AppendArray(pack.AppendArray(out, 1), count)
	s.page(r, func(e entry) {
		out = grid.AppendSession(pack.AppendArray(out, 4), e.id)
		out = pack.AppendInt(out, e.id.Opened())
		out = pack.AppendBool(out, e.ends == 0)
		out = e.streams.append(pack.AppendArray(out, e.streams.count()))
	})
	return out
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

// append appends the streams in their wire form.
func (s streams) append(b []byte) []byte {
	for key := range s.all {
		b = grid.AppendStream(b, key)
	}
	return b
}
