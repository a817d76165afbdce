package storage

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// change describes one object that a request writes or deletes.
type change struct {
	key    []record.Value
	wanted []byte // the expected version
	to     stored // the new object; zero for a delete

	was *stored // the existing object, or nil
}

// replaces reports whether the existing object matches the version that the request expects.
func (c *change) replaces() bool {
	switch string(c.wanted) {
	case "":
		return true
	case AnyNew:
		return c.was == nil
	}
	return c.was != nil && string(c.wanted) == string(c.was.version)
}

// readKey reads an object's owner, collection and key from a command body.
func readKey(in *pack.Cursor) []record.Value {
	var owner grid.ID
	copy(owner[:], in.Bytes())
	return keyOf(owner, string(in.String()), string(in.String()))
}

// changed reports which objects a write or delete command will read, so that they can be
// prefetched. It implements grid.Op.Reads.
func changed(body []byte, want func(*record.Table, ...record.Value)) {
	in := pack.NewCursor(body)
	in.Fields(2)
	in.Skip()
	for range in.Array() {
		more := in.Fields(3)
		key := readKey(&in)
		if in.End(more) == nil {
			want(Objects, key...)
		}
	}
}

// load reads the existing objects that a request writes or deletes. It fails if they total more
// than ReplacedBytesMax, because other writes have to wait during the read. The loaded objects do
// not reflect earlier changes in the same request.
func load(tx record.Reader, all []change) error {
	found := make([]stored, len(all))
	size := 0
	for from := 0; from < len(all); from += loadObjects {
		some := all[from:min(from+loadObjects, len(all))]
		keys := make([][]record.Value, len(some))
		for i := range some {
			keys[i] = some[i].key
		}
		rows, err := tx.GetMany(Objects, keys...)
		if err != nil {
			return err
		}
		for i, row := range rows {
			if row == nil {
				continue
			}
			if size += len(row.Doc); size > ReplacedBytesMax {
				return errReplaced
			}
			was := &found[from+i]
			if err := was.decode(row.Doc); err != nil {
				return err
			}
			some[i].was = was
		}
	}
	return nil
}

// before returns the latest change before all[i] that affects the same object, or nil.
func before(all []change, i int) *change {
	for j := i - 1; j >= 0; j-- {
		if sameKey(all[j].key, all[i].key) {
			return &all[j]
		}
	}
	return nil
}

func sameKey(a, b []record.Value) bool {
	for i := len(a) - 1; i >= 0; i-- { // compare backwards: the last column differs most often
		if a[i].Compare(b[i]) != 0 {
			return false
		}
	}
	return true
}

// write stores a batch of objects in a transaction. The body comes from prepareWrite.
func write(tx record.Tx, now int64, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	in.Fields(2)
	server := in.Bool()
	all := make([]change, in.Array())
	for i := range all {
		c := &all[i]
		in.Fields(wantedFields)
		c.key, c.wanted = readKey(&in), in.String()
		c.to = stored{value: in.String(), version: in.String(), created: now, updated: now}
		c.to.read, c.to.write = Access(in.Uint()), Access(in.Uint())
	}
	if err := in.Err(); err != nil {
		return out, err
	}
	if err := load(tx, all); err != nil {
		return out, err
	}
	for i := range all {
		c := &all[i]
		if earlier := before(all, i); earlier != nil {
			c.was = &earlier.to
		}
		switch {
		case !c.replaces():
			return out, errVersion
		case c.was != nil && c.was.write != ByOwner && !server:
			return out, errDenied
		case c.was != nil:
			c.to.created = c.was.created
		}
	}
	var doc []byte
	out = pack.AppendArray(pack.AppendArray(out, 1), len(all))
	for i := range all {
		c := &all[i]
		doc = c.to.append(slices.Grow(doc[:0], len(c.to.value)+128))
		if err := tx.Put(Objects, &record.Row{Key: c.key, Doc: doc}); err != nil {
			return out, err
		}
		if err := c.publish(tx, c.to.read == ByAll); err != nil {
			return out, err
		}
		c.emitEvent(event.Of(tx), objectWritten)
		out = appendAck(out, Ack{string(c.to.version), c.to.created, c.to.updated})
	}
	return out, journal(tx, now, all)
}

// publish adds the object to the index of publicly readable objects, or removes it from that index.
func (c *change) publish(tx record.Tx, public bool) error {
	switch was := c.was != nil && c.was.read == ByAll; {
	case public && !was:
		return tx.Put(Public, &record.Row{Key: publicKey(c.key)})
	case was && !public:
		return tx.Delete(Public, publicKey(c.key)...)
	}
	return nil
}

// remove deletes a batch of objects in a transaction. The body comes from prepareDelete.
func remove(tx record.Tx, now int64, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	in.Fields(2)
	server := in.Bool()
	all := make([]change, in.Array())
	for i := range all {
		in.Fields(nameFields)
		all[i].key, all[i].wanted = readKey(&in), in.String()
	}
	if err := in.Err(); err != nil {
		return out, err
	}
	if err := load(tx, all); err != nil {
		return out, err
	}
	for i := range all {
		c := &all[i]
		if server && len(c.wanted) == 0 { // a backend's unconditional delete always succeeds
			continue
		}
		if c.was == nil || !c.replaces() || c.was.write != ByOwner && !server ||
			before(all, i) != nil { // this request has already deleted the object
			return out, errDelete
		}
	}
	for i := range all {
		c := &all[i]
		if err := tx.Delete(Objects, c.key...); err != nil {
			return out, err
		}
		if err := c.publish(tx, false); err != nil {
			return out, err
		}
		if c.was != nil && before(all, i) == nil {
			c.emitEvent(event.Of(tx), objectDeleted)
		}
	}
	return pack.AppendArray(out, 0), journal(tx, now, all)
}
