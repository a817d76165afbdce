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
	// KindFirstPage precedes KindEntered for a new member of Nakama's protocol. It may be left out.
	// Encoding: [raw stream key, ListReply].
	KindFirstPage grid.Kind = 0x03F5
)

// EnteredEvent confirms that a session has joined a stream or moved to another gateway. Trailing
// zeros after Last are omitted. Chat messages numbered above Last will be pushed to the session,
// but it may have missed earlier ones.
//
//codec:generate append=.append decode=DecodeEnteredEvent required=2
type EnteredEvent struct {
	Key   []byte `codec:"stream"`            // the stream key
	Count int    `codec:"size"`              // number of visible presences after the join
	Last  uint64 `codec:"last,with=HasLast"` // the channel's latest message number, or 0
	// HasLast is false if the server is too old to report the latest message number (Last).
	HasLast bool
	// Change is the number of the chat channel's latest message edit or removal, or 0.
	Change uint64 `codec:"omitempty"`
	// Since is the time of the join in Unix microseconds. It is set only if the channel is not in
	// memory, in which case Last and Change are unknown. Messages with a later time will be pushed.
	Since int64 `codec:"omitempty"`
}

// appendLast encodes a number. Early servers end the array before it.
//
//protocol:wire number
func appendLast(b []byte, last uint64, _ bool) []byte { return pack.AppendUint(b, last) }

func readLast(in *pack.Cursor) (last uint64, has bool) { return in.Uint(), true }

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
	Left []Member `codec:"left,cap=PageMembersMax"`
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

// change is one join, leave or status update, as pushed to gateways. Its strings alias the input.
//
//codec:generate append=appendChange decode=decodeChange
type change struct {
	what   what
	count  uint64           // number of presences after the change
	Member `codec:"inline"` // the status is empty if the member left
}

func (c *change) validate() error {
	if c.what > updated {
		return fault.New(fault.InvalidArgument, "unknown presence change type %d", c.what)
	}
	return cmp.Or(checkText(c.Status), c.Names.Check())
}

// WentAway returns the session that a KindChange push reports as disconnected, or 0.
func WentAway(body []byte) grid.SessionID {
	if c, err := decodeChange(new(pack.NewCursor(body))); err == nil && c.Away && c.what != left {
		return c.Session
	}
	return 0
}
