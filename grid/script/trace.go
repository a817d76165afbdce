package script

import (
	"encoding/binary"
	"sync"
	"sync/atomic"
	"uuid"

	"github.com/thronggrid/throng/grid"
)

// traces issues the trace ids of a node's calls. Few modules read them, so a call only takes a
// number, and its id is derived on demand.
type traces struct {
	calls atomic.Uint64
	once  sync.Once
	base  grid.ID // random, so that ids differ between nodes and restarts
}

// A trace identifies one call. The zero value has no id.
type trace struct {
	of     *traces
	number uint64
}

func (t *traces) next() trace { return trace{t, t.calls.Add(1)} }

func (t trace) id() string {
	t.of.once.Do(func() { t.of.base = grid.ID(uuid.New()) })
	return grid.DeriveID(t.of.base, string(binary.BigEndian.AppendUint64(nil, t.number))).String()
}
