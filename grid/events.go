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

// streamWords are what events call the kinds of streams.
var streamWords = [...]string{StreamStatus: "status", StreamRoom: "room", StreamDirect: "direct",
	StreamGroup: "group", StreamMatch: "match", StreamParty: "party", StreamCustom: "custom"}

// StreamInEvent returns the stream of a valid key as events have it: "room:lobby", or its kind and
// its ids with colons between them. It allocates: ask event.Batch.Wants first.
func StreamInEvent(key []byte) event.Value {
	kind, name := StreamKind(key[0]), key[1:]
	text := streamWords[kind]
	if kind.ids() == 0 {
		return event.Text(text + ":" + string(name))
	}
	for ; len(name) >= len(ID{}); name = name[len(ID{}):] {
		text += ":" + ID(name).String()
	}
	return event.Text(text)
}
