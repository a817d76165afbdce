package presence

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Query lists, counts or looks up presences. On failure it returns the out buffer unchanged and a
// *fault.Error. It may run concurrently with other queries, but not with Apply. It implements
// grid.State.
func (s *Streams) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	n := in.Array()
	reply, err := out, in.Err()
	if err == nil {
		reply, err = s.query(kind, &in, n, out)
	}
	if err != nil {
		return out, fault.Of(err)
	}
	return reply, nil
}

func (s *Streams) query(kind grid.Kind, in *pack.Cursor, n int, out []byte) ([]byte, error) {
	switch kind {
	case KindList, kindListHidden:
		x, err := s.read(in, n, 3)
		if err != nil {
			return out, err
		}
		var r ListRequest
		if err := r.decode(in); err != nil {
			return out, err
		}
		if kind == kindListHidden {
			x = x.hiddenOnly()
		}
		return x.list(r.After, r.Limit, out), nil
	case kindLookup:
		return s.lookup(in, n, out)
	case KindCount:
		x, err := s.read(in, n, 1)
		if err != nil {
			return out, err
		}
		return pack.AppendUint(pack.AppendArray(out, 1), uint64(x.seen())), nil
	}
	return out, fault.New(fault.Unimplemented, "presences have no query %#04x", uint16(kind))
}

// read returns the stream named by a query's first field, after checking the field count. It
// returns an empty stream if none has that key.
func (s *Streams) read(in *pack.Cursor, n, want int) (stream, error) {
	if err := grid.CheckFields(n, want); err != nil {
		return stream{}, err
	}
	key, err := readKey(in)
	x, _ := s.byKey.Get(pack.View(key))
	return x, err
}

// list appends a ListReply with the presences after the given session.
func (x stream) list(after grid.SessionID, limit int, out []byte) []byte {
	out = pack.AppendUint(pack.AppendArray(out, 3), uint64(x.seen()))
	var page [PageMembersMax]*member
	n, more := 0, false
	if after < math.MaxUint64 {
		x.each(after+1, func(m *member) bool {
			if more = n == limit; !more {
				page[n] = m
				n++
			}
			return !more
		})
	}
	out = pack.AppendArray(out, n)
	for _, m := range page[:n] {
		names, status := m.text.cut()
		out = m.append(pack.AppendArray(out, 3+names.Fields()), names, status, "")
	}
	if !more {
		return pack.AppendNil(out)
	}
	return grid.AppendSession(out, page[n-1].session)
}

// append encodes the presence as the fields of a Member. The was argument is the previous status,
// which is omitted if empty.
func (m *member) append(b []byte, n grid.Names, status, was string) []byte {
	b = grid.AppendSession(b, m.session)
	b = pack.AppendBytes(b, m.user[:])
	return appendEnd(pack.AppendString(b, status), n, was)
}
