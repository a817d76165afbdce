package broadcast

import "time"

// The limits on all streams together apply to each lane.
const (
	// BytesMax limits the bytes for one stream in a batch. A single message may exceed it.
	BytesMax = 64 << 10
	// StreamBytesMax limits one stream's backlog. Further pushes are dropped and the members are
	// notified.
	StreamBytesMax = 1 << 20
	// PendingBytesMax limits the total size of the queued pushes for streams. Pushes for single
	// connections have a separate limit of the same size.
	PendingBytesMax = 16 << 20
	// LargeStreamBytesMax replaces StreamBytesMax while a stream's backlog has a large message.
	LargeStreamBytesMax = 32 << 20
	// LargePendingBytesMax limits the backlogs of all such streams, apart from PendingBytesMax.
	LargePendingBytesMax = 64 << 20
	// largeBytes is the size above which a message is large. Few games send such messages often.
	largeBytes = 18 << 10
	// StreamsPendingMax limits the number of streams with pending pushes.
	StreamsPendingMax = 1 << 16
	// ActiveMax is how many broadcasts of pushes may be under way at a time.
	ActiveMax = 4
	// QueuedPushesMax is how many pushes for single connections may wait for a loop.
	QueuedPushesMax = 1 << 16
	// RepairMessagesMax limits the chat messages read from history to recover from lost pushes.
	RepairMessagesMax = 1000

	smallStreamMax = 32 // largest stream whose presence changes are sent individually
	singlesMax     = 32 // unbatched presence events per stream in each changesPause

	lanesMax      = 32   // more would leave too few writes for each broadcast; see writesTurn
	repairersMax  = 16   // goroutines refetching lost messages; each may wait for a leader
	outcomesTurn  = 4096 // command results handled per event loop iteration
	pushesTurn    = 1024 // queued pushes handled per event loop iteration
	writesTurn    = 512  // connections that broadcasts write to per event loop iteration
	writesMin     = 16   // the least share of a broadcast in them
	pauseMax      = 2 * time.Millisecond
	pauseMin      = 50 * time.Microsecond // shorter pauses are skipped
	patience      = 2 * time.Millisecond  // how long a slow batch may delay the next one
	changesPause  = 50 * time.Millisecond // interval between batched presence events
	changesGather = 20 * time.Millisecond // delay of the first presence event after idling
	changeBytes   = 64                    // memory overhead per presence change
	eventsKept    = 64                    // maximum number of pooled presence.Events
	segmentsKept  = 1024                  // per-stream buffers that a batch keeps for reuse
	bytesKept     = 4 << 20
	targetsKept   = 1 << 16
	pushBytesKept = 1 << 20
	relayPause    = 50 * time.Millisecond // retry delay for an overloaded stream
)
