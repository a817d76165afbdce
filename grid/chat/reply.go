package chat

// SendReply is the reply to a SendRequest.
//
//codec:generate reply decode=DecodeSendReply
type SendReply struct {
	Seq  uint64 // the message's number
	Time int64  // when the message was sent, in Unix microseconds
}

// ChangeReply is the reply to an UpdateRequest or a RemoveRequest.
//
//codec:generate reply decode=DecodeChangeReply
type ChangeReply struct {
	Revision uint64 // the message's current revision
}

// HistoryReply is a page of messages. If the page skips a message number, that message is no longer
// stored.
//
//codec:generate decode=DecodeHistoryReply
type HistoryReply struct {
	First uint64 // the number of the oldest stored message, or 0 if none was ever sent
	Last  uint64 // the number of the channel's latest message
	// Messages are in ascending order, even for a backward request.
	Messages []Message `codec:"message,cap=HistoryMessagesMax"`
	// Change is the revision of the channel's latest edit or removal, or 0.
	Change uint64 `codec:"omitempty"`
}

// InfoReply has the numbers of a channel's oldest stored message and latest message.
//
//codec:generate append=appendInfoReply decode=DecodeInfoReply
type InfoReply struct {
	First, Last uint64
	// Change is the revision of the channel's latest edit or removal, or 0.
	Change uint64 `codec:"omitempty"`
}
