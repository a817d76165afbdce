package chat

import (
	"github.com/thronggrid/throng/grid"
)

// The operations on channels.
var (
	Send = grid.Operation[*SendRequest, SendReply]{
		Op:     grid.Op{Kind: KindSend, Name: "chat.send", OfStream: true, Write: true},
		Decode: DecodeSendReply}
	Update = grid.Operation[*UpdateRequest, ChangeReply]{
		Op:     grid.Op{Kind: KindUpdate, Name: "chat.update", OfStream: true, Write: true},
		Decode: DecodeChangeReply}
	Remove = grid.Operation[*RemoveRequest, ChangeReply]{
		Op: grid.Op{Kind: KindRemove, Name: "chat.remove", OfStream: true, Write: true,
			Frees: true},
		Decode: DecodeChangeReply}
	Signal = grid.Operation[*SignalRequest, struct{}]{
		Op:     grid.Op{Kind: KindSignal, Name: "chat.signal", Relay: KindSignaled, Once: true},
		Decode: grid.DecodeNothing}
	History = grid.Operation[*HistoryRequest, HistoryReply]{
		Op: grid.Op{Kind: KindHistory, Name: "chat.history", OfStream: true,
			Open: grid.StreamDirect}, // see checkDirect
		Decode: DecodeHistoryReply}
	Info = grid.Operation[*InfoRequest, InfoReply]{
		Op: grid.Op{Kind: KindInfo, Name: "chat.info", OfStream: true}, Decode: DecodeInfoReply}
)
