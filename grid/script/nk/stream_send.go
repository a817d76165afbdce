package nk

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/backend"
)

// nk.stream_send(stream: Stream, data: string, presences?: Presence[], reliable?: boolean): void -
// Sends data to a stream, or to the listed presences.
// Differs: always reliable; an empty list reaches nobody
func streamSend(c Call) {
	c.check("", c.api.SendData(c.CallContext(), c.stream(1), c.CheckString(2), c.audience()))
}

// nk.stream_send_raw(stream: Stream, envelope: Data, presences?: Presence[],
// reliable?: boolean): void - Sends a complete socket message to a stream.
// Differs: always reliable; an empty list reaches nobody; the envelope must be `rpc`,
// `notifications`, `channel_message`, or the data or a presence event of a stream, channel, match
// or party
func streamSendRaw(c Call) {
	s, envelope := c.stream(1), c.table(2)
	name, _ := envelope.Table.Next(Value{})
	if second, _ := envelope.Table.Next(name); second.Kind != KindNil {
		name = Value{} // an envelope holds one message
	}
	if err := backend.CheckEnvelope(name.Text()); err != nil {
		c.ArgError(2, fault.Of(err).Message)
	}
	c.check("", c.api.SendEnvelope(c.CallContext(), s, c.encode(envelope), c.audience()))
}

// audience returns the sessions of the presences in argument 3. The result is nil, which means
// everyone, only if the argument is nil.
func (c Call) audience() []grid.SessionID {
	if !c.has(3) {
		return nil
	}
	sessions := readList(c, 3, c.table(3), "presences", func(f fields) grid.SessionID {
		return f.session("presence session id must be a valid identifier")
	})
	if sessions == nil {
		return []grid.SessionID{}
	}
	return sessions
}
