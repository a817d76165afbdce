// Package share keeps the players' copies of a match's state current.
//
// After each tick, the match's handler names the parts that each player sees (parts.go), and writes
// their values into a snapshot (writer.go). The Hub compares that snapshot with the previous one
// (diff.go), and sends one frame to each group of sessions that need the same bytes (hub.go). A
// client applies the frames to its Copy. docs/protocol.md specifies the frames (frame.go).
//
// A paced client reports what has arrived (receiver.go). The hub limits its unconfirmed bytes,
// sends a larger frame in pieces, and lets it skip ticks meanwhile (pace.go).
//
// # Invariants
//
//	I1  A session's frame depends only on the parts that its user has in this tick and the last.
//	I2  A value is read once, when it is given. Nothing is cached by the identity of an object.
//	I3  A patch names the frame that it follows, so a client notices every lost frame.
//	I4  The hub keeps at most one frame and one copy of its parts for a paced session.
//
// # Concurrency, failure and limits
//
// Nothing here is safe for concurrent use. A tick with an error sends nothing, and its Hub must not
// be used again. No state needs saving: a new Hub sends everything whole.
package share

// The op codes of the match data that carries frames. A client sends one of them to choose that
// format and get its parts whole.
const (
	OpJSON   = -2
	OpBinary = -3
)

// The limits of shared state.
const (
	PlayerBytesMax = 1 << 20  // encoded size of all the parts that one player sees
	MatchBytesMax  = 16 << 20 // encoded size of all the parts of a match
	PartsMax       = 1024     // parts that one player sees
	NameBytesMax   = 128      // length of a part's name
	DepthMax       = 100      // levels of objects and arrays in a part
	DecimalsMax    = 9        // decimals to which numbers can be rounded
)

// Exact is the number of decimals that turns rounding off.
const Exact = -1
