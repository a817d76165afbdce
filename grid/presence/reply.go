package presence

import (
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Member is one presence on a stream. Encoding: [session, user, status], and the user's names if
// there are any.
//
//codec:generate append=appendMember decode=viewMember
type Member struct {
	Session    grid.SessionID
	User       grid.ID                  `codec:"user"`
	Status     string                   `codec:"view"`
	grid.Names `codec:"omitempty,view"` // the user's current names
	// Was is the previous status. It is set only in leave and update events.
	Was string `name:"previous_status" codec:"omitempty,view"`
	// Away is true while a member of a match or party is disconnected, and may still return.
	Away bool `codec:"omitempty"`
}

// leaver is a Member in the list of those who left, which has no current status.
//
//codec:generate append=appendLeaver decode=decodeLeaver
type leaver struct {
	session grid.SessionID
	user    grid.ID    `codec:"user"`
	names   grid.Names `codec:"omitempty,view"`
	was     string     `codec:"omitempty,view"`
}

// ListReply answers a ListRequest.
//
//codec:generate reply decode=DecodeListReply
type ListReply struct {
	Count   int      `codec:"size"` // presences on the stream
	Members []Member `codec:"member=3,cap=PageMembersMax"`
	// pass as After to get the next page; zero on the last page
	Next grid.SessionID `codec:"nil"`
}

// CountReply answers a CountRequest.
//
//codec:generate reply decode=DecodeCountReply
type CountReply struct {
	Count int `codec:"size"`
}

// readMember is like ViewMember, but copies the member's strings.
func readMember(in *pack.Cursor, known int) (Member, error) {
	m, err := ViewMember(in, known)
	m.Status, m.Names, m.Was = strings.Clone(m.Status), m.Names.Clone(), strings.Clone(m.Was)
	return m, err
}

// readLeft reads [session, user], which may continue with the user's names and last status.
//
//protocol:wire Session:session User:id | Names:names Was:string
func readLeft(in *pack.Cursor) (Member, error) { return readMember(in, 2) }

// ViewMember reads one member of a stream, whose strings alias the input. The known argument is the
// number of required fields: 3 if a status is included, otherwise 2.
func ViewMember(in *pack.Cursor, known int) (Member, error) {
	if known > 2 {
		return viewMember(in)
	}
	l, err := decodeLeaver(in)
	return Member{Session: l.session, User: l.user, Names: l.names, Was: l.was}, err
}
