package storage

import (
	"cmp"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// change describes one object that a request writes or deletes.
type change struct {
	id     ObjectID // aliases the command
	key    []record.Value
	wanted []byte // the expected version
	to     stored // the new object; it has no value in a delete

	was     *stored // the existing object, or nil
	earlier *change // the request's previous change of the same object, or nil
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

// changed reports which objects a write or delete command will read, so that they can be
// prefetched. It implements grid.Op.Reads.
func changed(body []byte, want func(*record.Table, ...record.Value)) {
	for _, n, in := openCommand(body); n > 0; n-- {
		if t, err := decodeTarget(&in); err == nil {
			want(Objects, t.rowKey()...)
		}
	}
}

// changesOf decodes a write or delete command, and loads the existing objects.
func (w writer) changesOf(
	tx record.Reader, now int64, body []byte,
) (server bool, all []change, err error) {
	server, n, in := openCommand(body)
	all = make([]change, n)
	for i := range all {
		t, err := decodeTarget(&in)
		if err != nil {
			return false, nil, err
		}
		all[i] = change{key: t.rowKey(), wanted: t.wanted,
			id: ObjectID{pack.View(t.collection), pack.View(t.key), t.owner, ""},
			to: stored{t.version, now, now, t.read, t.write, t.value, t.function, t.modules}}
	}
	linkRepeats(all)
	most, share := w.LimitOr(grid.TransactionBytesBound, grid.TransactionBytesDefault), ""
	if !server { // a small request must not be able to cause much reading
		most, share = max(most/playerShare, len(body)), "a player's share of "
	}
	if err = cmp.Or(in.Err(), load(tx, all, most)); err == errReplaced {
		err = fault.New(fault.ResourceExhausted, "the objects that are replaced or deleted have "+
			"more than %d bytes: take fewer at a time (%sthe server's %s)",
			most, share, grid.TransactionBytesBound.Key())
	}
	return server, all, err
}

var errReplaced = errors.New("too much is replaced")

// load reads the existing objects that a request writes or deletes. It returns errReplaced if they
// exceed most bytes, because other writes have to wait during the read. The loaded objects do
// not reflect earlier changes in the same request.
func load(tx record.Reader, all []change, most int) error {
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
			if size += len(row.Doc); size > most {
				return errReplaced
			}
			if found[from+i], err = parseStored(row); err != nil {
				return err
			}
			some[i].was = &found[from+i]
		}
	}
	return nil
}

// linkRepeats sets the earlier field of each change.
func linkRepeats(all []change) {
	if len(all) < 2 {
		return
	}
	latest := make(map[ObjectID]*change, len(all))
	for i := range all {
		c := &all[i]
		c.earlier, latest[c.id] = latest[c.id], c
	}
}

// write stores a batch of objects in a transaction.
func (w writer) write(tx record.Tx, now int64, body, out []byte) ([]byte, error) {
	server, all, err := w.changesOf(tx, now, body)
	if err != nil {
		return out, err
	}
	for i := range all {
		c := &all[i]
		if c.earlier != nil {
			c.was = &c.earlier.to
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
		doc = c.to.appendDocument(doc[:0])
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

// remove deletes a batch of objects in a transaction.
func (w writer) remove(tx record.Tx, now int64, body, out []byte) ([]byte, error) {
	server, all, err := w.changesOf(tx, now, body)
	if err != nil {
		return out, err
	}
	for i := range all {
		c := &all[i]
		if server && len(c.wanted) == 0 { // a backend's unconditional delete always succeeds
			continue
		}
		if c.was == nil || !c.replaces() || c.was.write != ByOwner && !server ||
			c.earlier != nil { // this request has already deleted the object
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
		if c.was != nil && c.earlier == nil {
			c.emitEvent(event.Of(tx), objectDeleted)
		}
	}
	return pack.AppendArray(out, 0), journal(tx, now, all)
}
