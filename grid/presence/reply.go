package presence

import (
	"math"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Member is one presence on a stream. Encoding: [session, user, status], and the user's names if
// there are any.
type Member struct {
	Session    grid.SessionID
	User       grid.ID
	Status     string
	grid.Names // the user's current names
	// Was is the previous status. It is set only in leave and update events.
	Was string
}

// ListReply answers a ListRequest. Encoding: [count, [member, …], next or nil].
//
//codec:generate decode=DecodeListReply
type ListReply struct {
	Count   int      `codec:"size"` // presences on the stream
	Members []Member `codec:"member=3,cap=PageMembersMax"`
	// pass as After to get the next page; zero on the last page
	Next grid.SessionID `codec:"nil"`
}

// CountReply answers a CountRequest. Encoding: [count].
//
//codec:generate decode=DecodeCountReply
type CountReply struct {
	Count int `codec:"size"`
}

// readMember is like ViewMember, but copies the member's strings.
func readMember(in *pack.Cursor, known int) (Member, error) {
	m, err := ViewMember(in, known)
	m.Status, m.Names, m.Was = strings.Clone(m.Status), m.Names.Clone(), strings.Clone(m.Was)
	return m, err
}

// ViewMember reads one member of a stream, whose strings alias the input. The known argument is the
// number of required fields: 3 if a status is included, otherwise 2.
func ViewMember(in *pack.Cursor, known int) (m Member, err error) {
	more := in.Fields(known)
	if m.Session, err = grid.ReadSession(in); err != nil {
		return m, err
	}
	if m.User, err = grid.ReadUser(in); err != nil {
		return m, err
	}
	if known > 2 {
		m.Status = pack.View(in.String())
	}
	names, was, more := readEnd(in, more)
	m.Names, m.Was = names, pack.View(was)
	return m, in.End(more)
}

// size reads a presence count and caps it at math.MaxInt32.
func size(in *pack.Cursor) int { return int(min(in.Uint(), math.MaxInt32)) }
