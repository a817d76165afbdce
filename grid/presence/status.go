package presence

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// The messages with which gateways track the statuses of followed users; see package follow.
// Clients never see them.
const (
	// KindStampedList lists a stream's presences like KindList, and adds a timestamp. Its reply is
	// [the slot's logical time, ListReply].
	KindStampedList grid.Kind = 0x0391
	// KindStatuses lists a slot's visible statuses. The body is a StatusesQuery. The reply is
	// [the slot's logical time, bytes], and the bytes hold pairs of a stream's user id and a
	// Member.
	KindStatuses grid.Kind = 0x0396
	// KindStatusChange is a push to every gateway. Its body is a StatusChange.
	KindStatusChange grid.Kind = 0x03F3
	// KindStatusesLost tells a gateway that it may have missed KindStatusChange pushes, or that
	// logical time was set back. Its body is the affected slots; see grid.SlotSet.AppendBitmap.
	KindStatusesLost grid.Kind = 0x03F4
)

// StatusChange is the new state of one session on a status stream.
//
//codec:generate append=appendStatusChange decode=DecodeStatusChange
type StatusChange struct {
	Stamp   int64 // logical time of the stream's slot
	Visible bool  // false if the session has left or is now hidden
	Member  `codec:"member=3"`
	// Moved is set if the stream's slot is not the one that it had below grid.StatusLevel.
	Moved bool `codec:"omitempty"`
}

// pushStatusChange reports a member's new state to all gateways. The push lists no nodes, because
// package forward chooses them.
func pushStatusChange(t *grid.Turn, key []byte, m *member) {
	if t.Effects != nil {
		c := StatusChange{t.Stamp, m.text != unseen, m.public(),
			t.Slot == grid.SlotOfStream(key, true) && t.Slot != grid.SlotOf(key)}
		t.Effects.PushNodes(t, nil, key, KindStatusChange, appendStatusChange(t.Effects.Begin(), c))
	}
}

// StatusesQuery is the body of KindStatuses.
//
//codec:generate command append=.Append
type StatusesQuery struct {
	Slot     grid.Slot
	BytesMax int `codec:"size"` // a longer list fails with OUT_OF_RANGE
}

func (s *Streams) statuses(_ *grid.Turn, body, out []byte) ([]byte, error) {
	q, err := StatusesQuery{}.Codec().Parse(body)
	if err != nil {
		return out, err
	}
	var all []byte
	s.members.Ascend(string(rune(grid.StreamStatus)), func(row string) bool {
		key, m := []byte(streamOf(row)), memberOf(row)
		if isStatus(key) && m.text != unseen && grid.SlotOfStream(key, true) == q.Slot {
			all = appendMember(pack.AppendBytes(all, key[1:]), m.public())
		}
		return isStatus(key) && len(all) <= q.BytesMax
	})
	if len(all) > q.BytesMax {
		return out, fault.New(fault.OutOfRange, "the slot's statuses exceed %d bytes", q.BytesMax)
	}
	return pack.AppendBytes(out, all), nil
}

// copy answers KindCopy. A missing presence counts as hidden, because reads wait for the answer.
func (s *Streams) copy(t *grid.Turn, q EnterRequest) error {
	m := s.find(q.Key, s.get(q.Key), q.Session)
	names, status := m.text.cut()
	r := EnterRequest{Key: q.Key, Session: q.Session, User: q.User, Status: []byte(status),
		HasStatus: true, Hidden: m.session == 0 || m.text == unseen, Names: names, Mode: Copying}
	t.Outbox.Send(q.Session.Slot(), KindCopied, appendEnterRequest(nil, r))
	return nil
}
