package presence

import (
	"math"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

var queries = grid.Handlers[*Streams]{
	KindList:       shownPart.list,
	kindListHidden: hiddenPart.list,
	KindCount:      grid.Query((*Streams).count),
	kindLookup:     grid.Query((*Streams).lookup),
	KindStatuses:   (*Streams).statuses,
}

// Query lists, counts or looks up presences. On failure it returns the out buffer unchanged and a
// *fault.Error. It may run concurrently with other queries, but not with Apply. It implements
// grid.State.
func (s *Streams) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(s, "presences have no query", nil, kind, body, out)
}

//codec:generate command
type countQuery struct {
	key []byte `codec:"rawKey"`
}

func (s *Streams) count(q countQuery) (CountReply, error) {
	return CountReply{s.get(q.key).seen}, nil
}

//codec:generate command
type listQuery struct {
	key   []byte         `codec:"rawKey"`
	after grid.SessionID `codec:"nil"`
	limit int            `codec:"limit"`
}

// pageBytes ends a page of long statuses early. A page of players' own statuses always fits.
const pageBytes = 512 << 10

// pushedPageBytes is the same for KindFirstPage, of which one log entry can make hundreds.
const pushedPageBytes = 8 << 10

// list appends a ListReply with a page of the presences in this part of a stream.
func (in part) list(s *Streams, _ *grid.Turn, body, out []byte) ([]byte, error) {
	q, err := decodeListQuery(new(pack.NewCursor(body)))
	if err != nil {
		return out, err
	}
	return in.appendPage(out, s, q, pageBytes), nil
}

func (in part) appendPage(out []byte, s *Streams, q listQuery, bytesMax int) []byte {
	x := s.get(q.key)
	count := x.seen
	if in == hiddenPart {
		count = x.len - x.seen
	}
	var page [PageMembersMax]string
	n, bytes, more := 0, 0, false
	if count > 0 && q.after < math.MaxUint64 {
		var room [keyRoom]byte
		from := memberKey(room[:0], q.key, in, q.after+1)
		s.members.Ascend(from, func(row string) bool {
			more = strings.HasPrefix(row, from[:len(q.key)+2])
			if !more || n == q.limit || bytes > bytesMax {
				return false
			}
			page[n], n, bytes, more = row, n+1, bytes+len(row), false
			return true
		})
	}
	out = pack.AppendArray(pack.AppendUint(pack.AppendArray(out, 3), uint64(count)), n)
	for _, row := range page[:n] {
		m := memberOf(row)
		out = appendMember(out, m.public())
	}
	if !more {
		return pack.AppendNil(out)
	}
	return grid.AppendSession(out, memberOf(page[n-1]).session)
}

// public returns the presence as clients see it. Its strings alias m.text.
func (m *member) public() Member {
	names, status := m.text.cut()
	return Member{Session: m.session, User: m.user, Status: status, Names: names,
		Away: m.text.away()}
}
