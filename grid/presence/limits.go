package presence

// The limits on presences and streams.
const (
	StatusBytesMax    = 2048    // the longest status that a session sets for itself
	MembersMax        = 1 << 20 // presences on one stream
	StreamsPerSlotMax = 1 << 18 // streams per slot
	MembersPerSlotMax = 1 << 21 // presences per slot
	PageMembersMax    = 100     // presences in one ListReply
	EventNamesMax     = 16      // entries per list in a ChangedEvent
)

// StatusBytesDefault is the default of status_bytes_max, and StatusBytesCeiling its maximum. Only
// session.join can exceed StatusBytesMax.
const StatusBytesDefault, StatusBytesCeiling = 16 << 10, 64 << 10

// NotKept is the status of a Nakama client that joined a chat channel with persistence disabled. It
// is exempt from the configured status limit.
const NotKept = "persistence:false"
