package node

import (
	"context"

	"github.com/thronggrid/throng/cmd/internal/importer"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/core/slot"
)

// Import serves an encoded bulk.Request from an importer.
func (n *Node) Import(ctx context.Context, request []byte) ([]byte, error) {
	if !n.ready.Load() {
		return nil, n.errNotReady()
	}
	q, err := bulk.DecodeRequest(request)
	if err == nil && (q.Action == bulk.WriteItems || q.Action == bulk.PutBlock) {
		err = n.gate.Check(gate.Grows)
	}
	if err != nil {
		return nil, err
	}
	return bulk.Serve(ctx, n.ImportServices(), importer.Sets(), q)
}

// ImportServices returns the services that an import writes through. Their record store publishes
// no events, so an import reports only the accounts that it deletes.
func (n *Node) ImportServices() *grid.Services {
	s := &grid.Services{Calls: n.calls, Clock: n.clock, FeatureLevel: n.level,
		Events: n.events.stream}
	switch {
	case n.database != nil:
		s.Records = n.database
	case n.records != nil:
		s.Records = n.records
	default:
		return s
	}
	s.Archive = slot.OpenArchive(s.Records)
	return s
}
