package presence

import (
	"cmp"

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
	// status stream. The body is [user], and the reply is [bool].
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

// StatusChange is the new state of one session on a status stream. Encoding: [stamp, visible,
// member].
type StatusChange struct {
	Stamp   int64 // logical time of the stream's slot
	Visible bool  // false if the session has left or is now hidden
	Member
}

// DecodeStatusChange reads a StatusChange.
func DecodeStatusChange(in *pack.Cursor) (c StatusChange, err error) {
	more := in.Fields(3)
	c.Stamp, c.Visible = in.Int(), in.Bool()
	c.Member, err = readMember(in, 3)
	return c, cmp.Or(err, in.End(more))
}

// pushStatusChange reports a member's new state to all gateways. The push lists no nodes, because
// package forward chooses them.
func pushStatusChange(t *grid.Turn, key []byte, m *member) {
	if t.Effects == nil {
		return
	}
	names, status := m.text.cut()
	b := pack.AppendInt(pack.AppendArray(t.Effects.Begin(), 3), t.Stamp)
	b = pack.AppendArray(pack.AppendBool(b, m.text != unseen), 3+names.Fields())
	t.Effects.PushNodes(t, nil, key, KindStatusChange, m.append(b, names, status, ""))
}
