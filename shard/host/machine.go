package host

import (
	"io"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard"
)

// Machine is a group's replicated state machine, implemented by shard.Machine and meta.Machine.
// Except for Query, its methods are called only by the goroutine that applies log entries.
type Machine interface {
	// Apply executes all commands of the entry at a log index, in order. It returns one
	// outcome for each, and appends its pushes to effects, if that is not nil. An error means
	// that the entry cannot be understood, and stops the node.
	Apply(index uint64, e *shard.Entry, results shard.Results, effects *grid.Effects) error
	// Query appends the reply to a query to out. It is safe for concurrent use.
	Query(s grid.Slot, kind grid.Kind, body, out []byte) ([]byte, error)
	// Snapshot quickly captures the state and returns a function that writes it and returns its
	// uncompressed size. That function is called at most once, concurrently with Apply.
	Snapshot() func(io.Writer) (int64, error)
	// Decode replaces the state with a snapshot and returns its uncompressed size.
	Decode(r io.Reader) (int64, error)
	// Reset empties the machine after its replica is dropped.
	Reset()
	// Applied returns the last applied log index, which snapshots preserve.
	Applied() uint64
	// Digest returns a hash of the state, equal for equal states.
	Digest() uint64
}

// AppliedEntry is the argument of Options.OnApplied. It is valid only during that call.
type AppliedEntry struct {
	Group int
	Term  uint64
	Index uint64
	Data  []byte  // see shard.Entry.Decode
	State Machine // the replica's state after the entry
}

var _ Machine = (*shard.Machine)(nil)
