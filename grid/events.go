package grid

import (
	"encoding/binary"

	"github.com/thronggrid/throng/grid/event"
)

// Events returns the batch that takes the events of the turn; nil, which takes them too, where they
// go nowhere: on a follower, in replay, or without an event stream.
func (t *Turn) Events() *event.Batch {
	if t.Effects == nil {
		return nil
	}
	return t.Effects.Events.At(int(t.Slot), t.Stamp)
}

// InEvent returns a session as events have it: the UUID by which scripts and Nakama's clients know
// it.
func (s SessionID) InEvent() event.Value {
	var id ID
	binary.BigEndian.PutUint64(id[8:], uint64(s))
	return event.ID(id)
}

// StreamInEvent returns the stream of a key as events have it: see StreamText. It allocates: ask
// event.Batch.Wants first.
func StreamInEvent(key []byte) event.Value { return event.Text(StreamText(key)) }
