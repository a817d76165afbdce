package match

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// DataBytesMax is how much data one message may have on any server. The setting
// match_data_bytes_max usually allows more.
const DataBytesMax = 16 << 10

// SendRequest sends data to the players of a match or party. The caller's session must be on the
// stream, unless the caller is a backend.
//
//codec:generate request
type SendRequest struct {
	Key    string `is:"stream"`          // stream key of the match or party
	OpCode int64  `sdk:"required,int64"` // game-defined message type
	Data   []byte `sdk:"required"`       // the payload, within the server's limit on frames
	// up to grid.AudienceMax recipients; if omitted, everyone except the sender
	To []grid.SessionID `nakama:"presences" input:"nonempty"`
	// Reliable is passed on to the recipients. It does not affect delivery.
	Reliable bool
}

// keyBytes is the length of a match's or party's stream key.
const keyBytes = 1 + len(grid.ID{})

// prepareSend converts a SendRequest into the message that gateways relay: the recipients, followed
// by a DataEvent.
func prepareSend(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	if err := c.CheckSession(); err != nil {
		return nil, out, err
	}
	if err := grid.CheckFields(n, 3); err != nil {
		return nil, out, err
	}
	var room grid.KeyBuffer
	stream, err := grid.ReadStream(in, room[:0])
	if err != nil {
		return nil, out, err
	}
	if kind := grid.StreamKind(stream[0]); kind != grid.StreamMatch && kind != grid.StreamParty {
		return nil, out, fault.New(fault.InvalidArgument,
			"data is for matches (%d) and parties (%d), not for streams of kind %d",
			grid.StreamMatch, grid.StreamParty, kind)
	}
	e := DataEvent{Kind: grid.StreamKind(stream[0]), ID: grid.ID(stream[1:]), Session: c.Session,
		Sender: c.User, OpCode: in.Int(), Data: in.Bytes(), Username: c.Username}
	if err := in.Err(); err != nil {
		return nil, out, err
	}
	if err := c.Limits.CheckData(len(e.Data)); err != nil {
		return nil, out, err
	}
	if body, err = appendAudience(out, c, in, n > 3); err != nil {
		return nil, out, err
	}
	if n > 4 {
		if e.Reliable = in.Bool(); in.Err() != nil {
			return nil, out, in.Err()
		}
	}
	body = e.Append(body)
	// The stream key must be returned as one slice, but the encoded body holds it in pieces. Append
	// a copy of the key to the same buffer, after the body.
	end := len(body)
	withKey := append(body, stream...)
	return withKey[end:], withKey[:end], nil
}

// appendAudience appends the recipients: the listed sessions, or else everyone except the sender.
func appendAudience(out []byte, c *grid.Caller, in *pack.Cursor, listed bool) ([]byte, error) {
	count := 0
	if listed {
		count = in.Array()
	}
	switch {
	case in.Err() != nil:
		return out, in.Err()
	case count == 0:
		return grid.AllBut(out, c.Session), nil
	case count > grid.AudienceMax:
		return out, fault.OverLimit(
			"too many recipients (%d); list up to %d, or none for all others",
			count, grid.AudienceMax)
	}
	var room [grid.AudienceMax]grid.SessionID
	for i := range count {
		s, err := grid.ReadSession(in)
		if err != nil {
			return out, err
		}
		room[i] = s
	}
	return grid.Only(out, room[:count]...), nil
}
