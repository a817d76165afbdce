package matchmaker

import "time"

// The limits of this feature.
const (
	TicketsPerPlayerMax = 3         // that wait, with those of the player's parties
	TicketsMax          = 1 << 20   // that wait in the cluster
	PoolBytesMax        = 512 << 20 // of these
	CountMax            = 256       // players in a match
	PropertiesMax       = 64        // of a ticket
	PropertiesBytesMax  = 4 << 10   // of these, as JSON
	// MatchBytesMax bounds the properties of a ticket times its greatest count: each player is told
	// those of all.
	MatchBytesMax   = 256 << 10
	StagesMax       = 16             // wider queries of a ticket
	QueriesBytesMax = 8 << 10        // of all queries of a ticket
	QueryStepsMax   = 512            // of a query's terms, wildcards and regular expressions
	WaitMax         = 24 * time.Hour // that a ticket may name
	// UnconfirmedMax is for how long a match is kept for a player who does not confirm it.
	UnconfirmedMax = 10 * time.Minute
)

// PatienceDefault is for how long a ticket waits for its greatest count, unless it names a time.
const PatienceDefault = 15 * time.Second
