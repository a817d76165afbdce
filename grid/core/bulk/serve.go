package bulk

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// Feature declares the table that holds the importer's state and manifests.
var Feature = grid.Feature{
	Kinds: 0x3000, Since: 3, Tables: []*record.Table{manifests},
	Ops: func(grid.Services) []grid.Op { return nil },
}

// Serve executes a request and returns the reply that its Action describes.
func Serve(ctx context.Context, s *grid.Services, sets []*Set, q *Request) ([]byte, error) {
	switch {
	case s.Records == nil:
		return nil, record.ErrNone
	case q.Action < HashItems:
		var reply []byte
		err := s.Records.Update(ctx, func(tx record.Tx) (err error) {
			reply, err = q.serveManifest(tx)
			return err
		})
		return reply, err
	}
	i := slices.IndexFunc(sets, func(set *Set) bool { return set.Name == q.Set })
	if i < 0 || q.Action > FinishSet {
		return nil, fault.New(fault.Unimplemented, "this node does not support action %d on "+
			"%.64q: import with the same version of throng as the node runs", q.Action, q.Set)
	}
	if err := s.Records.View(ctx, q.checkState); err != nil {
		return nil, err
	}
	switch set := sets[i]; {
	case q.Action == HashItems:
		return hashItems(ctx, s, set, q.Items)
	case q.Action == WriteItems && len(q.Items) > 0:
		return nil, set.Write(ctx, s, q.Items)
	case q.Action == FinishSet && set.Finish != nil:
		return nil, set.Finish(ctx, s)
	}
	return nil, nil
}

func hashItems(ctx context.Context, s *grid.Services, set *Set, items []Item) ([]byte, error) {
	keys := make([][]byte, len(items))
	for i := range items {
		keys[i] = items[i].Key
	}
	values, err := set.Read(ctx, s, keys)
	if err != nil {
		return nil, err
	}
	hashes := make([]byte, 0, 8*len(values))
	for i, value := range values {
		hashes = binary.BigEndian.AppendUint64(hashes, set.Hash(keys[i], value))
	}
	return hashes, nil
}
