package event

import (
	"encoding/hex"
	"slices"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/core/clock"
)

// Options configures NewStream. All fields except Patterns and FeatureLevel are required.
type Options struct {
	Types    []*Type  // every known event type
	Patterns []string // types to emit (see Type.Matches); empty means all
	// Take receives events, one per line. It runs on shard and transaction goroutines, and must not
	// block or retain lines.
	Take   func(lines []byte)
	Clock  clock.Clock
	Random func([]byte) // fills in random bytes
	// Receivers are the destinations for which kept events are stored.
	Receivers Receivers
	// FeatureLevel returns the feature level in force. If it is nil, the level is the highest.
	FeatureLevel func() uint64
}

// Stream is a node's event stream.
type Stream struct {
	options Options
	wanted  map[*Type]bool
	// start is a random prefix and count is a counter. Together they make event ids unique for
	// batches that have no slot.
	start string
	count atomic.Uint64
	// lastKept is the time of the latest kept event, in Unix microseconds.
	lastKept atomic.Int64
}

// NewStream returns a Stream that emits the event types selected by o.Patterns.
func NewStream(o Options) *Stream {
	var start [10]byte
	o.Random(start[:])
	s := &Stream{options: o, wanted: make(map[*Type]bool), start: hex.EncodeToString(start[:])}
	for _, t := range o.Types {
		s.wanted[t] = len(o.Patterns) == 0 || slices.ContainsFunc(o.Patterns, t.Matches)
	}
	return s
}

// NewBatch returns an empty batch for events that happen now.
func (s *Stream) NewBatch() *Batch {
	if s == nil {
		return nil
	}
	return &Batch{stream: s, micros: s.options.Clock.Micros(), slot: noSlot}
}
