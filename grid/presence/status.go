package presence

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// The messages with which gateways track the statuses of followed users; see package follow. They
// pass between nodes only from feature level 3, and clients never see them.
const (
	// KindStampedList lists a stream's presences like KindList, and adds a timestamp. Its reply is
	// [the slot's logical time, ListReply].
	KindStampedList grid.Kind = 0x0391
	// KindStatusPending asks a user's slot whether a change may still be on its way to the user's
	// status stream. The body is a call.UserQuery, and the reply a call.BoolReply.
	KindStatusPending grid.Kind = 0x0392
	// KindStatusChange is a push to every gateway. Its body is a StatusChange.
	KindStatusChange grid.Kind = 0x03F3
	// KindStatusesLost tells a gateway that it may have missed KindStatusChange pushes. Its body is
	// a bitmap of the affected slots, lowest bit first.
	KindStatusesLost grid.Kind = 0x03F4
)

// IsPending decodes the reply to KindStatusPending. A missing reply counts as false.
func IsPending(reply []byte) bool {
	in := pack.NewCursor(reply)
	return reply != nil && in.Array() > 0 && in.Bool()
}

// StatusChange is the new state of one session on a status stream.
//
//codec:generate append=appendStatusChange decode=DecodeStatusChange
type StatusChange struct {
	Stamp   int64 // logical time of the stream's slot
	Visible bool  // false if the session has left or is now hidden
	Member  `codec:"member=3"`
}

// pushStatusChange reports a member's new state to all gateways. The push lists no nodes, because
// package forward chooses them.
func pushStatusChange(t *grid.Turn, key []byte, m *member) {
	if t.Effects != nil {
		c := StatusChange{t.Stamp, m.text != unseen, m.public()}
		t.Effects.PushNodes(t, nil, key, KindStatusChange, appendStatusChange(t.Effects.Begin(), c))
	}
}
