package storage

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// WriteReply has one Ack for each object, in the order in which they were sent. Encoding: [acks],
// each [new version, creation time, update time].
//
//codec:generate decode=decodeWriteReply
type WriteReply struct{ Acks []Ack }

// ReadReply lists, in request order, the objects that exist and that the caller may read:
// [objects], each [collection, key, owner or nil, value, version, read permission, write
// permission, creation time, update time].
//
//codec:generate append=appendReadReply decode=decodeReadReply
type ReadReply struct{ Objects []Object }

// DeleteReply is the empty reply to a DeleteRequest. Encoding: [].
//
//codec:generate decode=decodeDeleteReply
type DeleteReply struct{}

// ListReply is a page of objects: [objects, cursor or nil]. Objects are encoded as in a ReadReply.
//
//codec:generate append=AppendListReply decode=decodeListReply
type ListReply struct {
	Objects []Object
	Next    []byte `codec:"cursor"` // cursor for the next page; nil on the last page
}

// readOwner reads an owner's user id. It returns the zero id (no owner) for msgpack nil.
func readOwner(in *pack.Cursor) (id grid.ID, err error) {
	if in.Nil() {
		return id, nil
	}
	b := in.Bytes()
	if in.Err() == nil && len(b) != len(id) {
		return id, fault.New(fault.InvalidArgument,
			"an owner of %d bytes: it is a UUID of %d, or nil", len(b), len(id))
	}
	copy(id[:], b)
	return id, in.Err()
}
