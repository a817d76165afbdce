package party

import "github.com/thronggrid/throng/grid"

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

	// KindTake is the internal command that Join sends to the party's slot.
	KindTake grid.Kind = 0x0D81
	// KindLetIn is the internal command that Accept sends to the party's slot.
	KindLetIn grid.Kind = 0x0D82
	// KindKeys is the internal query that lists a slot's parties, even hidden ones, for walk.Keys.
	KindKeys grid.Kind = 0x0D91
)

// SettingsRequest creates or updates a party: [party, open, hidden, size, label]. As in all
// messages, the party is encoded as its stream. The creator chooses a random id. Update ignores the
// size.
//
//codec:generate request read=.decode
type SettingsRequest struct {
	Party    grid.ID `codec:"id"`
	Settings `codec:"inline"`
}

// Request identifies the party to join, leave, close or get.
//
//codec:generate request read=.decode
type Request struct {
	Party grid.ID `codec:"id"`
}

// MemberRequest identifies a party's member or join request.
//
//codec:generate request read=.decode
type MemberRequest struct {
	Party   grid.ID        `codec:"id"`
	Session grid.SessionID `nakama:"presence"`
}

// JoinReply reports whether the caller has joined the party or must wait for approval. Encoding:
// [in] or [in, before]. Before is sent only if it is true.
//
//codec:generate reply
type JoinReply struct {
	In     bool // the session is a member; otherwise it awaits approval
	Before bool `codec:"omitempty"` // an earlier join request is still pending
}
