package matchmaker

import "time"

// The limits of the matchmaker.
const (
	TicketsPerPlayerMax = 3         // default number of waiting tickets per player
	TicketsMax          = 1 << 20   // waiting tickets in the cluster
	PoolBytesMax        = 512 << 20 // total size of all waiting tickets
	CountMax            = 256       // players in a match
	PropertiesMax       = 256       // properties per ticket
	// PropertiesBytesMax is the size of a ticket's properties, as JSON, that any server accepts.
	// The setting metadata_bytes_max usually allows more.
	PropertiesBytesMax = 4 << 10
	// PushedBytesMax limits the size of a ticket's properties multiplied by the square of its
	// maximum player count, because each player receives the properties of all players.
	PushedBytesMax  = 64 << 20
	StagesMax       = 16             // entries in a ticket's Wider list
	QueriesBytesMax = 8 << 10        // total size of a ticket's queries
	QueryStepsMax   = 512            // cost of a query's terms, wildcards and regular expressions
	WaitMax         = 24 * time.Hour // longest patience or widening delay of a ticket
	// UnconfirmedMax is how long a match is kept for a player who does not confirm it.
	UnconfirmedMax = 10 * time.Minute
)

// ticketsCeiling is the highest setting of matchmaker_tickets_max.
const ticketsCeiling = 1000

// PatienceDefault is how long a ticket waits for a full match, unless it or the server's
// matchmaker_patience says otherwise.
const PatienceDefault = 15 * time.Second
