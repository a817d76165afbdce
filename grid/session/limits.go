package session

// The limits on sessions, their streams and refresh tokens.
const (
	SessionsPerUserMax   = 64      // attached and detached sessions per user
	SessionsOfServersMax = 4096    // sessions of all backends, which share one user
	SessionsPerSlotMax   = 1 << 18 // sessions of all users who share a slot
	StreamsMax           = 128     // streams that one session is on
	// the same for a realtime socket, unless a lower limit is configured
	SocketStreamsMax = 1000
	FollowedMax      = 1000    // extra followed users for a session that cannot resume
	SpentPerUserMax  = 256     // used, unexpired refresh tokens per user
	SpentPerSlotMax  = 1 << 18 // used, unexpired refresh tokens per slot
	ListMax          = 100     // sessions in one ListReply
	OnlineMax        = 100     // users per OnlineRequest, which is rate limited as one request
	TickMax          = 256     // sessions, streams and tokens that one Tick ends or drops

	// LinksPerUserMax is how many matches and parties are remembered per user, so that the user can
	// rejoin them after a session ends. It also limits the user's remembered requests to join
	// parties.
	LinksPerUserMax = 16
	// LinksPerSlotMax is how many rejoinable matches and parties are remembered for all users of a
	// slot together. It also limits the slot's remembered requests to join parties.
	LinksPerSlotMax = 128

	ResultBytesMax        = 8 << 10  // size of a match's result
	resultBytesPerSlotMax = 64 << 10 // size of all results that a slot remembers
	// GraceMax is the longest that a session can stay detached: a week, in microseconds. Longer
	// values are clamped.
	GraceMax = 7 * 24 * 3600 * 1_000_000
)
