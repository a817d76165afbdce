package party

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// The kinds of this feature's requests and commands.
const (
	KindCreate  grid.Kind = 0x0D01
	KindJoin    grid.Kind = 0x0D02
	KindLeave   grid.Kind = 0x0D03
	KindAccept  grid.Kind = 0x0D04
	KindRemove  grid.Kind = 0x0D05
	KindPromote grid.Kind = 0x0D06
	KindUpdate  grid.Kind = 0x0D07
	KindClose   grid.Kind = 0x0D08
	KindGet     grid.Kind = 0x0D09
	KindList    grid.Kind = 0x0D0A

	// KindTake is the command that a join becomes.
	KindTake grid.Kind = 0x0D81
	// KindLetIn is the one that it becomes to accept somebody.
	KindLetIn grid.Kind = 0x0D82
)

// SettingsRequest makes a party, or gives one other settings: [party, open, hidden, size, label].
// The party is written as its stream, as in all messages. Who makes one draws its id. The size
// never changes: Update leaves it as it is.
type SettingsRequest struct {
	Party grid.ID
	Settings
}

// Fields is the number of fields that Append appends.
func (r *SettingsRequest) Fields() int { return 1 + settingsFields }

// Append appends the fields of the request.
func (r *SettingsRequest) Append(b []byte) []byte { return r.Settings.append(appendID(b, r.Party)) }

// Request asks to join, leave, end or see a party: [party].
type Request struct{ Party grid.ID }

// Fields is the number of fields that Append appends.
func (r *Request) Fields() int { return 1 }

// Append appends the fields of the request.
func (r *Request) Append(b []byte) []byte { return appendID(b, r.Party) }

// MemberRequest is about a session that is in a party, or asks to be: [party, session].
type MemberRequest struct {
	Party   grid.ID
	Session grid.SessionID
}

// Fields is the number of fields that Append appends.
func (r *MemberRequest) Fields() int { return 2 }

// Append appends the fields of the request.
func (r *MemberRequest) Append(b []byte) []byte {
	return grid.AppendSession(appendID(b, r.Party), r.Session)
}

// JoinReply answers who asks to join: [in], and before if that is so.
type JoinReply struct {
	In     bool // the session is a member; else the leader was asked,
	Before bool // and had been before: that request stands
}

func decodeJoinReply(in *pack.Cursor) (r JoinReply, err error) {
	more := in.Fields(1)
	r.In = in.Bool()
	if more > 0 {
		r.Before, more = in.Bool(), more-1
	}
	return r, in.End(more)
}
