package golang

import (
	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/named"
)

// Message is a named message from a player. Its method Decode fills a game's own struct.
type Message = named.Message

// ReadMessage parses a player's named message, in MessagePack or JSON. Pass its errors, and
// Decode's, to RejectMessage.
func ReadMessage(input runtime.MatchData) (Message, error) {
	if op := input.GetOpCode(); op != named.OpCode {
		return Message{}, named.ErrOpCode(op)
	}
	return named.Parse(input.GetData())
}

// SendMessage sends a named message to some players, or to all if none are given. A nil slice
// counts as none, so use SendMessageTo for a computed list. A struct's fields are named by their
// msgpack tags, or else by their json tags.
func SendMessage(d runtime.MatchDispatcher, name string, value any, to ...runtime.Presence) error {
	data, err := named.Encode(name, value)
	if err != nil {
		return err
	}
	return d.BroadcastMessage(named.OpCode, data, to, nil, true)
}

// RejectMessage tells a player why the message with the given name has failed.
func RejectMessage(
	d runtime.MatchDispatcher, sender runtime.Presence, name string, cause error,
) error {
	data := named.Rejection(name, cause.Error())
	return d.BroadcastMessage(named.OpCode, data, []runtime.Presence{sender}, nil, true)
}
