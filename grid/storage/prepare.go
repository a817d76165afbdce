package storage

import (
	"cmp"
	"crypto/md5"
	"encoding/hex"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Saves are a hot path, so requests and commands are decoded one object at a time, without copying.
// A command is [caller is a backend, [target, …]].

// sentObject is an Object in a WriteRequest.
//
//codec:generate decode=decodeSentObject
type sentObject struct {
	collection, key []byte  `codec:"text"`
	owner           grid.ID `codec:"owner"`
	value, wanted   []byte  `codec:"text"`
	read, write     Access  `codec:"access"`
}

// sentID is an ObjectID in a request.
//
//codec:generate decode=decodeSentID
type sentID struct {
	collection, key []byte  `codec:"text"`
	owner           grid.ID `codec:"owner"`
	wanted          []byte  `codec:"text"`
}

func (o *sentObject) validate() error { return checkNames(o.collection, o.key) }
func (o *sentID) validate() error     { return checkNames(o.collection, o.key) }

// target is an object in a command. A delete ends with the expected version.
//
//codec:generate append=.append decode=decodeTarget
type target struct {
	owner                   grid.ID
	collection, key, wanted []byte `codec:"text"`
	value                   []byte `codec:"text,omitempty"`
	version                 []byte `codec:"text,grouped"`
	read, write             Access `codec:"grouped"`
	function                []byte `codec:"text,omitempty"`
	modules                 uint64 `codec:"omitempty"`
}

func (t *target) rowKey() []record.Value {
	return keyOf(t.owner, string(t.collection), string(t.key))
}

// prepareEach returns a Prepare that calls prepare to append each object to the command.
func prepareEach(prepare func(*grid.Caller, *pack.Cursor, []byte) ([]byte, error)) grid.Prepare {
	return func(c *grid.Caller, in *pack.Cursor, n int, out []byte) (key, body []byte, err error) {
		count, err := beginBatch(in, n, ChangedObjectsMax)
		if err != nil {
			return nil, out, err
		}
		body = pack.AppendArray(pack.AppendBool(pack.AppendArray(out, 2), c.Server), count)
		for range count {
			if body, err = prepare(c, in, body); err != nil {
				return nil, out, err
			}
		}
		return c.User[:], body, nil
	}
}

// openCommand returns a command's header, and a cursor at the first of its n targets.
func openCommand(body []byte) (server bool, n int, in pack.Cursor) {
	in = pack.NewCursor(body)
	in.Fields(2)
	server, n = in.Bool(), in.Array()
	return server, n, in
}

// writer executes writes and deletes.
type writer struct{ *grid.Services }

// prepareWrite validates one object to be written. The checks run in the same order as Nakama's.
func prepareWrite(c *grid.Caller, in *pack.Cursor, b []byte) ([]byte, error) {
	o, err := decodeSentObject(in)
	switch {
	case err != nil:
		return b, err
	case len(o.value) == 0:
		return b, errNotSet
	case o.read == invalidAccess:
		return b, errReadAccess
	case o.write == invalidAccess || o.write == ByAll:
		return b, errWriteAccess
	}
	if err := checkValue(o.value, c.Limits); err != nil {
		return b, err
	}
	owner, may := ownerFor(c, o.owner)
	if !may {
		return b, errDenied
	}
	var version [2 * md5.Size]byte
	sum := md5.Sum(o.value)
	hex.Encode(version[:], sum[:])
	t := target{owner, o.collection, o.key, o.wanted, o.value, version[:], o.read, o.write,
		[]byte(c.Source.Function), c.Source.Version}
	return t.append(slices.Grow(b, len(t.collection)+len(t.key)+len(t.wanted)+len(t.value)+80)), nil
}

// prepareDelete validates one object to be deleted.
func prepareDelete(c *grid.Caller, in *pack.Cursor, b []byte) ([]byte, error) {
	o, err := decodeSentID(in)
	owner, may := ownerFor(c, o.owner)
	if err != nil || !may {
		return b, cmp.Or[error](err, errDelete)
	}
	t := target{owner: owner, collection: o.collection, key: o.key, wanted: o.wanted}
	return t.append(b), nil
}
