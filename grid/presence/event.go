package presence

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// The kinds of presence pushes.
const (
	KindChanged grid.Kind = 0x03E1 // a ChangedEvent, pushed to all members of the stream
	KindEntered grid.Kind = 0x03E2 // an EnteredEvent, pushed to the session that joined
	// KindChange reports one presence change to gateways. Clients never receive it, because
	// gateways merge these changes into a ChangedEvent.
	KindChange grid.Kind = 0x03F1
)

// EnteredEvent confirms that a session has joined a stream or moved to another gateway. Encoding:
// [stream, Count, Last, Change, Since]. Trailing zeros after Last are omitted. Chat messages
// numbered above Last will be pushed to the session, but it may have missed earlier ones.
//
//codec:generate append=.append
type EnteredEvent struct {
	Key   []byte `codec:"stream"` // the stream key
	Count int    `codec:"size"`   // number of visible presences after the join
	Last  uint64 // number of the channel's latest message, or 0
	// HasLast is false if the server is too old to report the latest message number (Last).
	HasLast bool `codec:"-"`
	// Change is the number of the chat channel's latest message edit or removal, or 0.
	Change uint64 `codec:"omitempty"`
	// Since is the time of the join in Unix microseconds. It is set only if the channel is not in
	// memory, in which case Last and Change are unknown. Messages with a later time will be pushed.
	Since int64 `codec:"omitempty"`
}

// DecodeEnteredEvent reads an EnteredEvent.
func DecodeEnteredEvent(in *pack.Cursor) (e EnteredEvent, err error) {
	more := in.Fields(2)
	if e.Key, err = grid.ReadStream(in, nil); err != nil {
		return e, err
	}
	e.Count = size(in)
	if e.HasLast = more > 0; e.HasLast {
		e.Last = in.Uint()
		more--
	}
	if more > 0 {
		e.Change = in.Uint()
		more--
	}
	if more > 0 {
		e.Since = in.Int()
		more--
	}
	return e, in.End(more)
}

// ChangedEvent reports the presence changes on a stream since the previous event. Encoding:
// [stream, count, [member, …] joined, [[session, user], …] left, [member, …] updated, joins,
// leaves, updates]. An entry in left may continue with the user's names ("" if there are none) and
// previous status. On status streams, updated entries also carry the previous status.
//
// Each list holds at most EventNamesMax entries, while the counters cover all changes; see Events.
// Entries describe the current state, so they may repeat a session or mention an unknown one.
// Events can be lost. A client that needs the full membership should list the presences again if a
// counter exceeds the length of its list or Count disagrees with its own tally.
//
//codec:generate decode=DecodeChangedEvent
type ChangedEvent struct {
	Key    []byte   `codec:"stream"` // the stream key
	Count  int      `codec:"size"`   // number of visible presences
	Joined []Member `codec:"member=3,cap=PageMembersMax"`
	// members who left; Was holds their last status
	Left []Member `codec:"member=2,cap=PageMembersMax"`
	// members who changed, with their new status
	Updated                []Member `codec:"member=3,cap=PageMembersMax"`
	Joins, Leaves, Updates int      `codec:"size"`
}

// what is the type of a presence change. Its values are part of the wire protocol.
type what uint8

const (
	joined  what = 0
	left    what = 1
	updated what = 2
)

// change is one join, leave or status update, as pushed to gateways. Encoding: [what, count,
// session, user, status]. The user's names and previous status may follow. Its strings alias the
// input.
type change struct {
	what    what
	count   uint64 // number of presences after the change
	session grid.SessionID
	user    grid.ID
	status  []byte // the new status; empty if the member left
	grid.Names
	was []byte // previous status; empty for a join
}

// decode reads one presence change from the body of a KindChange push.
func (c *change) decode(body []byte) (err error) {
	in := pack.NewCursor(body)
	n := in.Array()
	kind := in.Uint()
	c.count = in.Uint()
	if err = cmp.Or(in.Err(), grid.CheckFields(n, 5)); err != nil {
		return err
	}
	if kind > uint64(updated) {
		return fault.New(fault.InvalidArgument, "unknown presence change type %d", kind)
	}
	c.what = what(kind)
	if c.session, err = grid.ReadSession(&in); err != nil {
		return err
	}
	if c.user, err = grid.ReadUser(&in); err != nil {
		return err
	}
	more := n - 5
	if c.status, err = readText(&in); err == nil {
		c.Names, c.was, more = readEnd(&in, more)
		err = c.Names.Check()
	}
	return cmp.Or(in.End(more), err)
}
