package storage

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// WriteReply has one Ack for each object, in the order in which they were sent: [acks], each
// [version, created, updated].
type WriteReply struct{ Acks []Ack }

const ackFields = 3

func appendAck(b []byte, a *Ack) []byte {
	b = pack.AppendString(pack.AppendArray(b, ackFields), a.Version)
	return pack.AppendInt(pack.AppendInt(b, a.Created), a.Updated)
}

func decodeWriteReply(in *pack.Cursor) (r WriteReply, err error) {
	more := in.Fields(1)
	for range in.Array() {
		behind := in.Fields(ackFields)
		r.Acks = append(r.Acks, Ack{string(in.String()), in.Int(), in.Int()})
		if err := in.End(behind); err != nil {
			return r, err
		}
	}
	return r, in.End(more)
}

// ReadReply has the objects that are there and that the caller may read, in the order asked:
// [objects], each [collection, key, owner or nil, value, version, read, write, created, updated].
type ReadReply struct{ Objects []Object }

func appendReadReply(out []byte, r ReadReply) []byte {
	return appendObjects(pack.AppendArray(out, 1), r.Objects)
}

func decodeReadReply(in *pack.Cursor) (r ReadReply, err error) {
	more := in.Fields(1)
	if r.Objects, err = readObjects(in); err != nil {
		return r, err
	}
	return r, in.End(more)
}

// DeleteReply says that all was deleted: [].
type DeleteReply struct{}

func decodeDeleteReply(in *pack.Cursor) (r DeleteReply, err error) {
	return r, in.End(in.Fields(0))
}

// ListReply is a page of objects: [objects, cursor or nil], the objects as in a ReadReply.
type ListReply struct {
	Objects []Object
	Next    []byte // for the next page; nil: there is none
}

// AppendListReply appends a page, as List.Decode reads it.
func AppendListReply(out []byte, r ListReply) []byte {
	return grid.AppendCursor(appendObjects(pack.AppendArray(out, 2), r.Objects), r.Next)
}

func decodeListReply(in *pack.Cursor) (r ListReply, err error) {
	more := in.Fields(2)
	if r.Objects, err = readObjects(in); err != nil {
		return r, err
	}
	r.Next = grid.ReadCursor(in)
	return r, in.End(more)
}

func appendObjects(b []byte, objects []Object) []byte {
	b = pack.AppendArray(b, len(objects))
	for i := range objects {
		o := &objects[i]
		b = o.appendHead(pack.AppendArray(b, readFields))
		b = pack.AppendInt(pack.AppendInt(b, o.Created), o.Updated)
	}
	return b
}

func readObjects(in *pack.Cursor) (objects []Object, err error) {
	for range in.Array() {
		var o Object
		more := in.Fields(readFields)
		o.Collection, o.Key = string(in.String()), string(in.String())
		owner, err := readOwner(in)
		if err != nil {
			return nil, err
		}
		o.Owner, o.Value, o.Version = owner, string(in.String()), string(in.String())
		o.Read, o.Write = AccessOf(in.Int()), AccessOf(in.Int())
		o.Created, o.Updated = in.Int(), in.Int()
		if err := in.End(more); err != nil {
			return nil, err
		}
		objects = append(objects, o)
	}
	return objects, in.Err()
}

// readOwner reads an owner; nil stands for none.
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
