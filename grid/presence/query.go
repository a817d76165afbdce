package presence

import (
	"math"
	"strings"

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
		key, err := readQueryKey(in, n, 3)
		if err != nil {
			return out, err
		}
		var r ListRequest
		if err := r.decode(in); err != nil {
			return out, err
		}
		if kind == kindListHidden {
			return s.list(key, hiddenPart, &r, out), nil
		}
		return s.list(key, shownPart, &r, out), nil
	case kindLookup:
		return s.lookup(in, n, out)
	case KindCount:
		key, err := readQueryKey(in, n, 1)
		if err != nil {
			return out, err
		}
		return pack.AppendUint(pack.AppendArray(out, 1), uint64(s.get(key).seen)), nil
	}
	return out, fault.New(fault.Unimplemented, "presences have no query %#04x", uint16(kind))
}

// readQueryKey returns the stream key in a query's first field, after checking the field count.
func readQueryKey(in *pack.Cursor, n, want int) ([]byte, error) {
	if err := grid.CheckFields(n, want); err != nil {
		return nil, err
	}
	return readRawKey(in)
}

// list appends a ListReply with a page of the presences in one part of a stream.
func (s *Streams) list(key []byte, in part, r *ListRequest, out []byte) []byte {
	x := s.get(key)
	count := x.seen
	if in == hiddenPart {
		count = x.len - x.seen
	}
	var page [PageMembersMax]string
	n, more := 0, false
	if count > 0 && r.After < math.MaxUint64 {
		var room [keyRoom]byte
		from := memberKey(room[:0], key, in, r.After+1)
		s.members.Ascend(from, func(row string) bool {
			more = strings.HasPrefix(row, from[:len(key)+2])
			if !more || n == r.Limit {
				return false
			}
			page[n], n, more = row, n+1, false
			return true
		})
	}
	out = pack.AppendArray(pack.AppendUint(pack.AppendArray(out, 3), uint64(count)), n)
	for _, row := range page[:n] {
		m := memberOf(row)
		names, status := m.text.cut()
		out = m.append(pack.AppendArray(out, 3+names.Fields()), names, status, "")
	}
	if !more {
		return pack.AppendNil(out)
	}
	return grid.AppendSession(out, memberOf(page[n-1]).session)
}

// append encodes the presence as the fields of a Member. The was argument is the previous status,
// which is omitted if empty.
func (m *member) append(b []byte, n grid.Names, status, was string) []byte {
	b = grid.AppendSession(b, m.session)
	b = pack.AppendBytes(b, m.user[:])
	return appendEnd(pack.AppendString(b, status), n, was)
}
