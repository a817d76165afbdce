package scripttest

import (
	"bytes"

	"github.com/thronggrid/throng/grid"
)

// Pushes records the messages that scripts sent to players, in order. It is not safe for concurrent
// use.
type Pushes []Push

// Push is a message that a script sent to one session, or to all sessions on a stream.
type Push struct {
	Kind grid.Kind
	To   grid.Address // the recipient, or zero if sent to a whole stream
	Key  string       // the stream's key
	Body []byte
}

var _ grid.Gateways = (*Pushes)(nil)

// Forward implements grid.Gateways by recording the messages for single sessions. Messages for
// whole streams are recorded by Relay.
func (p *Pushes) Forward(e *grid.Effects) {
	for i := range e.Pushes {
		if q := &e.Pushes[i]; q.To != (grid.Address{}) {
			*p = append(*p, Push{Kind: q.Kind, To: q.To, Body: bytes.Clone(e.Of(q.Body))})
		}
	}
}

// Relay implements grid.Gateways.
func (p *Pushes) Relay(_ grid.Slot, key []byte, kind grid.Kind, body []byte, _ bool) {
	*p = append(*p, Push{Kind: kind, Key: string(key), Body: bytes.Clone(body)})
}

// Flush implements grid.Gateways.
func (p *Pushes) Flush() {}
