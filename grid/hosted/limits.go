package hosted

import "time"

// The limits of hosted matches. See also session.HostedMatchesMax and lobby.GuessBurstMax.
const (
	PlayersMax        = 256      // the highest player limit, including the host
	LabelBytesMax     = 2048     // a match's label
	SnapshotBytesMax  = 60 << 10 // a snapshot; its request fits a frame of the default size
	MatchesPerSlotMax = 1 << 14
	// SnapshotsPerSlotBytesMax limits the total size of one slot's snapshots.
	SnapshotsPerSlotBytesMax = 64 << 20
	// StoreBurstMax is how many snapshots a player may store at once, and then one each
	// storeInterval. Each is written to the log of every replica.
	StoreBurstMax = 5
	// UpdateBurstMax is how many changes of settings a player may make at once, and then one each
	// updateInterval. Each is pushed to all members.
	UpdateBurstMax = 10
	// WaitMax is the longest wait for an absent host.
	WaitMax = 10 * time.Minute
	// GuestWait is the wait for an absent host who has had no guest, as in an authoritative match
	// with a code. It starts again when the host's session ends, which downtime can cause.
	GuestWait = 10 * time.Minute
)

const (
	storeInterval  = 500 * time.Millisecond
	updateInterval = 500 * time.Millisecond
	// defaultWait outlasts a reconnect to another node, and the SDKs' longest backoff.
	defaultWait = 10 * time.Second
	// reservationLife is how long a seat waits for its session, as in an authoritative match.
	reservationLife = 15 * time.Second
)
