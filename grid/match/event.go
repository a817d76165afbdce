package match

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// DataEvent is the push that delivers match or party data. The username is omitted if the sender
// has no account. The session and the sender are nil in messages from the server.
//
//protocol:wire stream:stream Session:session? Sender:id? OpCode:number Data:bytes Reliable:bool
//protocol:wire | Username:string
type DataEvent struct {
	Kind     grid.StreamKind // StreamMatch or StreamParty
	ID       grid.ID         // the match or party id
	Session  grid.SessionID  // the sender's session
	Sender   grid.ID
	OpCode   int64  `sdk:"int64"`
	Data     []byte // the payload; aliases the buffer that was decoded
	Reliable bool   // the sender's flag, which does not affect delivery
	Username string // the sender's username; aliases the buffer that was decoded
}

// Append appends the encoded event to b.
func (e *DataEvent) Append(b []byte) []byte {
	names := grid.Names{Username: e.Username}
	b = pack.AppendArray(pack.AppendArray(b, 6+names.Fields()), 2)
	b = pack.AppendBytes(pack.AppendUint(b, uint64(e.Kind)), e.ID[:])
	if e.Session == 0 {
		b = pack.AppendNil(pack.AppendNil(b))
	} else {
		b = pack.AppendBytes(grid.AppendSession(b, e.Session), e.Sender[:])
	}
	b = pack.AppendBytes(pack.AppendInt(b, e.OpCode), e.Data)
	return names.AppendLast(pack.AppendBool(b, e.Reliable))
}

// Key returns the key of the event's stream.
func (e *DataEvent) Key() []byte { return grid.AppendKey(nil, e.Kind, e.ID[:]) }

// DecodeDataEvent reads a DataEvent.
func DecodeDataEvent(in *pack.Cursor) (e DataEvent, err error) {
	var room grid.KeyBuffer
	more := in.Fields(6)
	key, err := grid.ReadStream(in, room[:0])
	if err != nil {
		return e, err
	}
	if len(key) != keyBytes {
		return e, fault.New(fault.InvalidArgument, "data event is not for a match or party")
	}
	e.Kind, e.ID = grid.StreamKind(key[0]), grid.ID(key[1:])
	if in.Nil() {
		in.Skip()
	} else if e.Session, err = grid.ReadSession(in); err != nil {
		return e, err
	} else if e.Sender, err = grid.ReadUser(in); err != nil {
		return e, err
	}
	e.OpCode, e.Data, e.Reliable = in.Int(), in.Bytes(), in.Bool()
	names, more := grid.ReadLastNames(in, more)
	e.Username = names.Username
	return e, in.End(more)
}

// DroppedEvent reports that an authoritative match has dropped some of a player's messages,
// because too many were waiting for its next tick.
//
//codec:generate append=.Append decode=DecodeDroppedEvent
type DroppedEvent struct {
	Key   string `codec:"stream"` // stream key of the match
	Count int    // how many messages were dropped
}
