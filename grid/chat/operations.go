package chat

import (
	"github.com/thronggrid/throng/grid"
)

// The operations on channels.
var (
	Send = grid.Operation[*SendRequest, SendReply]{
		Kind: KindSend, Name: "chat.send", OfStream: true, Write: true,
		Decode: DecodeSendReply}
	Update = grid.Operation[*UpdateRequest, ChangeReply]{
		Kind: KindUpdate, Name: "chat.update", OfStream: true, Write: true,
		Decode: DecodeChangeReply}
	Remove = grid.Operation[*RemoveRequest, ChangeReply]{
		Kind: KindRemove, Name: "chat.remove", OfStream: true, Write: true,
		Frees:  true,
		Decode: DecodeChangeReply}
	Signal = grid.Operation[*SignalRequest, struct{}]{
		Kind: KindSignal, Name: "chat.signal", Relay: KindSignaled, Once: true,
		Decode: grid.DecodeNothing}
	History = grid.Operation[*HistoryRequest, HistoryReply]{
		Kind: KindHistory, Name: "chat.history", OfStream: true,
		Open:   grid.StreamDirect, // see checkDirect
		Decode: DecodeHistoryReply}
	Info = grid.Operation[*InfoRequest, InfoReply]{
		Kind: KindInfo, Name: "chat.info", OfStream: true, Decode: DecodeInfoReply}
)
