package storage

import (
	"crypto/md5"
	"encoding/hex"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// wantedFields is the number of fields per object in a storage write command. Encoding: [owner,
// collection, key, expected version, value, new version, read permission, write permission].
const wantedFields = 8

// writer validates write requests.
type writer struct {
	atLevel func(uint64) bool // reports whether a feature level is active
}

// prepareWrite validates a storage write request and builds the command body. Encoding: [caller is
// a backend, objects].
func (w writer) prepareWrite(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	count, err := beginBatch(in, n)
	if err != nil {
		return nil, out, err
	}
	body = pack.AppendBool(pack.AppendArray(out, 2), c.Server)
	body = pack.AppendArray(body, count)
	for range count {
		if body, err = w.prepareObject(c, in, body); err != nil {
			return nil, out, err
		}
	}
	return c.User[:], body, nil
}

// prepareObject validates one object to be written, and appends it to the command body. The checks
// run in the same order as Nakama's.
func (w writer) prepareObject(c *grid.Caller, in *pack.Cursor, b []byte) ([]byte, error) {
	more := in.Fields(writtenFields)
	collection, key := in.String(), in.String()
	owner, err := readOwner(in)
	if err != nil {
		return b, err
	}
	value, wanted := in.String(), in.String()
	read, write := AccessOf(in.Int()), AccessOf(in.Int())
	if err := in.End(more); err != nil {
		return b, err
	}
	if err := checkNames(collection, key); err != nil {
		return b, err
	}
	owner, may := ownerFor(c, owner)
	switch {
	case len(value) == 0:
		return b, errNotSet
	case read == invalidAccess:
		return b, errReadAccess
	case write == invalidAccess || write == ByAll:
		return b, errWriteAccess
	}
	if err := w.checkValue(value, c.Limits); err != nil {
		return b, err
	}
	if !may {
		return b, errDenied
	}
	b = slices.Grow(b, len(collection)+len(key)+len(wanted)+len(value)+80)
	var version [2 * md5.Size]byte
	sum := md5.Sum(value)
	hex.Encode(version[:], sum[:])
	b = pack.AppendBytes(pack.AppendArray(b, wantedFields), owner[:])
	b = pack.AppendString(pack.AppendString(b, collection), key)
	b = pack.AppendString(pack.AppendString(b, wanted), value)
	b = pack.AppendString(b, version[:])
	return pack.AppendUint(pack.AppendUint(b, uint64(read)), uint64(write)), nil
}

// prepareDelete validates a storage delete request and builds the command body. Encoding: [caller
// is a backend, [[owner, collection, key, version], …]].
func prepareDelete(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	count, err := beginBatch(in, n)
	if err != nil {
		return nil, out, err
	}
	body = pack.AppendBool(pack.AppendArray(out, 2), c.Server)
	body = pack.AppendArray(body, count)
	for range count {
		more := in.Fields(nameFields)
		collection, key := in.String(), in.String()
		owner, err := readOwner(in)
		if err != nil {
			return nil, out, err
		}
		wanted := in.String()
		if err := in.End(more); err != nil {
			return nil, out, err
		}
		if err := checkNames(collection, key); err != nil {
			return nil, out, err
		}
		owner, may := ownerFor(c, owner)
		if !may {
			return nil, out, errDelete
		}
		body = pack.AppendBytes(pack.AppendArray(body, nameFields), owner[:])
		body = pack.AppendString(pack.AppendString(body, collection), key)
		body = pack.AppendString(body, wanted)
	}
	return c.User[:], body, nil
}
