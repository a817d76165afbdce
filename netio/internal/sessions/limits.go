package sessions

const (
	// DetachesMax is how many of a loop's closed connections may wait for their detach command to
	// be acknowledged. Above it, the loop opens no new sessions.
	DetachesMax = 1 << 20

	detachesTurn    = 1024    // detach commands sent per loop iteration
	stopDetachesMax = 4096    // detach commands in flight per loop during shutdown
	recheckTurn     = 32      // sessions that Recheck verifies per loop iteration
	releaseTurn     = 32      // release commands per loop iteration after a gateway has exited
	releaseRows     = 2048    // connection table rows scanned for them per loop iteration
	answersKept     = 1 << 16 // a list of answered requests with a larger capacity is not reused
	rechecksMax     = 128     // Recheck queries in flight per loop
)
