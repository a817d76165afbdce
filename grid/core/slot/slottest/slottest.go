// Package slottest lets tests run real feature code without a node, on the shards of package local.
package slottest

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/local"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Shards adds test helpers to local.Shards.
type Shards struct{ *local.Shards }

// New returns shards without any state, at the highest feature level.
func New() *Shards { return &Shards{local.New()} }

// Command executes a command that only servers send, and returns its reply.
func (s *Shards) Command(t testing.TB, n grid.Slot, kind grid.Kind, r grid.Request) []byte {
	t.Helper()
	body := r.Append(pack.AppendArray(nil, r.Fields()))
	out := s.Apply(&slot.Command{Slot: n, Kind: kind, Body: body})
	if code := fault.Code(out[0]); code != fault.OK {
		t.Fatalf("command %#04x: %v", uint16(kind), code)
	}
	return out[1:]
}
