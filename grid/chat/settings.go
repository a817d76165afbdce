package chat

// The limits on chat messages and channels.
const (
	ContentBytesMax    = 16 << 10  // the default limit on the content of a message or signal
	ImportedBytesMax   = 256 << 10 // the highest such limit; also for imported messages
	TailMessages       = 256       // messages that a channel keeps in memory after archiving
	TailBytes          = 256 << 10 // default size of a channel's in-memory messages
	KeepBytesMin       = 4 << 10   // lowest configurable size of the in-memory messages
	KeepBytesMax       = 512 << 10
	TailBytesMax       = 128 << 20 // size of a tail while archiving lags
	AmendmentsBytesMax = 64 << 10  // size of a channel's pending changes to archive-only messages
	ChannelsPerSlotMax = 1 << 16   // channels in one slot
	HistoryMessagesMax = 100       // messages in one HistoryReply
	HistoryBytesMax    = 256 << 10 // size of a HistoryReply with more than one message
	AheadMessagesMax   = 512       // messages that a Reader buffers
)
