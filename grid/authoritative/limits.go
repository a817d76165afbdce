package authoritative

import "time"

// The limits of matches.
const (
	RateMax            = 60        // ticks in a second
	LabelBytesMax      = 2048      // as with Nakama
	ModuleBytesMax     = 255       // of the name of a handler
	ParamsBytesMax     = 256 << 10 // of what a match is created with, and of a signal
	StateBytesMax      = 256 << 10 // of a state that is saved
	BroadcastBytesMax  = 64 << 10  // of data that a handler sends
	MetadataBytesMax   = 4 << 10   // of what a player joins with
	PlayersMax         = 1000      // of one match
	MatchesPerSlotMax  = 256
	MatchesPerNodeMax  = 50_000  // beyond which none is created there
	InputsPerPlayerMax = 128     // messages of one session that wait for the next tick
	InputBytesMax      = 1 << 20 // of all that wait for it
	RequestsMax        = 1024    // joins and signals that wait for one match
)

const (
	// arrivalMax is how long a session that the handler has accepted may take to be on the stream.
	arrivalMax = 15 * time.Second
	// pausedMax is how long a node that no longer leads keeps a match, for the next one to ask for.
	pausedMax = 30 * time.Second
	// handOverMax is how long the last host may take to answer if there is a checkpoint to go on
	// from, and askMax how long any call of a host may.
	handOverMax = 300 * time.Millisecond
	askMax      = 5 * time.Second
	// againIn is the pause before what has failed is tried again.
	againIn = 25 * time.Millisecond
)
