package bulk

import (
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Action selects what a Request does.
type Action uint64

// The actions. Unless a comment describes the reply, it is empty.
const (
	// GetState replies with the importer's state, which is empty before the first import.
	GetState Action = iota
	// SetState replaces the importer's state with Request.Data.
	SetState
	// GetBlock replies with one block of a manifest.
	GetBlock
	// PutBlock stores Request.Data as one block of a manifest.
	PutBlock
	// Prune deletes some blocks of the manifests other than Request.Manifest. The reply is empty
	// only if there were none.
	Prune
	// HashItems replies with the Set.Hash of each stored item, as eight big-endian bytes.
	HashItems
	// WriteItems calls Set.Write.
	WriteItems
	// FinishSet calls Set.Finish.
	FinishSet
)

// Request is a message from an importer to a node.
//
//codec:generate append=.Append
type Request struct {
	Action Action
	// State is the importer's state as the sender last saw it. If the stored state differs, every
	// action except GetState fails. This stops the older of two concurrent importers.
	State           []byte
	Set             string
	Manifest, Block int64 // together with Set, these identify a block of a manifest
	Data            []byte
	Items           []Item
}

// DecodeRequest decodes a request. Unlike a generated decoder, it rejects unknown fields. The
// result aliases b.
func DecodeRequest(b []byte) (*Request, error) {
	in := pack.NewCursor(b)
	in.Fields(7)
	q := &Request{Action: Action(in.Uint()), State: in.Bytes(), Set: string(in.String()),
		Manifest: in.Int(), Block: in.Int(), Data: in.Bytes()}
	n := in.Array()
	if n > BatchItemsMax {
		return nil, fault.OverLimit("a batch has %d items, and the limit is %d", n, BatchItemsMax)
	}
	q.Items = make([]Item, n)
	for i := range q.Items {
		in.Fields(3)
		q.Items[i] = Item{Key: in.Bytes(), Value: in.Bytes(), New: in.Bool()}
		if len(q.Items[i].Value) == 0 {
			q.Items[i].Value = nil
		}
	}
	if err := in.Done(); err != nil {
		return nil, fault.New(fault.InvalidArgument, "decode the import request: %v", err)
	}
	return q, nil
}
