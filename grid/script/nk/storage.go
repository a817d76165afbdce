package nk

import (
	"cmp"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/storage"
)

// nk.storage_write(objects: StorageWriteRequest[]): StorageWriteAck[] - Writes objects atomically.
// Differs in Lua: a value that is a list raises an error, whereas Nakama loses the data; a
// `permission_write` of 2 is stored as 0; `transaction_bytes_max` limits a call; an owner need
// not have an account
// Differs in JavaScript: a `permissionWrite` of 2 is stored as 0; `transaction_bytes_max` limits a
// call; an owner need not have an account
func storageWrite(c Call) {
	objects := readList(c, 1, c.table(1), "data", readObject)
	acks, err := c.api.WriteObjects(c.CallContext(), objects)
	c.check("failed to write storage objects", err)
	c.Return(ackList(objects, acks))
}

func readObjectID(f fields) storage.ObjectID {
	return storage.ObjectID{Collection: f.required("collection"), Key: f.required("key"),
		Owner: f.owner(), Version: f.optional("version")}
}

func readObject(f fields) storage.Object {
	id, v := readObjectID(f), f.table("value")
	f.c.expect(!v.IsArray(), f.n, // reject a list, which Nakama would silently lose
		"Value must be a JSON object. Put the list in a field: {items = list}")
	text, err := f.c.EncodeJSON(v, StringBytesMax, false)
	f.c.checkArgument(f.n, "error encoding to JSON", err)
	read, write := f.number("permission_read", 1), f.number("permission_write", 1)
	if write > 1 { // games often pass 2, which Nakama treats as "no client may write"
		f.c.warn("a module passes a permission_write above 1, which is stored as 0: only the " +
			"server can change the object")
		write = 0
	}
	return storage.Object{Collection: id.Collection, Key: id.Key, Owner: id.Owner,
		Value: string(text), Version: id.Version,
		Read: storage.AccessOf(read), Write: storage.AccessOf(write)}
}

// nk.storage_read(keys: StorageReadRequest[]): StorageObject[] - Returns the objects that exist.
func storageRead(c Call) {
	c.Return(c.loadObjects(c.keysToRead()))
}

// keysToRead reads the list of storage objects in the first argument. As on Nakama, JavaScript
// ignores a version, and finds nothing for an empty key instead of failing.
func (c Call) keysToRead() []storage.ObjectID {
	if !c.JavaScript {
		return readList(c, 1, c.table(1), "keys", readObjectID)
	}
	ids := readList(c, 1, c.table(1), "keys", func(f fields) storage.ObjectID {
		key := cmp.Or(f.nullable("key"), new(string))
		return storage.ObjectID{Collection: f.required("collection"), Key: *key, Owner: f.owner()}
	})
	return slices.DeleteFunc(ids, func(id storage.ObjectID) bool { return id.Key == "" })
}

func (c Call) loadObjects(ids []storage.ObjectID) (out []any) {
	err := c.api.ReadObjects(c.CallContext(), ids,
		func(o *storage.Object) { out = append(out, c.convertObject(o)) })
	c.check("failed to read storage objects", err)
	return out
}

func (c Call) convertObject(o *storage.Object) any {
	c.spendBytes(len(o.Value))
	v, err := c.Convert(StorageObject(o))
	c.check("error decoding JSON", err)
	return v.Native
}

// nk.storage_list(userId: string | null | void, collection: string, limit?: number,
// cursor?: string, callerId?: string): Required<StorageObjectList> - Lists a collection for one
// player, or for all players.
// Differs: if neither a user nor a caller is given, it lists public objects first. To find the
// others it scans up to 10,000 objects per call, so a short page may still have a cursor. An
// [index](../howto/storage.md#indexes) is much faster
func storageList(c Call) {
	var owner *grid.ID
	if c.OptString(1, "") != "" {
		owner = new(c.id(1, "user_id"))
	}
	collection := c.OptString(2, "")
	limit, by := c.intBetween(3, 100, 0, math.MaxInt, "limit must not be negative"), c.caller(5)
	r, ok := backend.NewObjectList(by, owner, collection, limit, c.OptString(4, ""))
	c.expect(ok, 4, "expects cursor to be valid when provided")
	var all []any
	if collection == "" { // storage.list would read all collections
		c.returnPage("objects", all, nil)
		return
	}
	next, err := c.api.ListObjects(c.CallContext(), by, r,
		func(o *storage.Object) { all = append(all, c.convertObject(o)) })
	c.check("failed to list storage objects", err)
	c.returnPage("objects", all, next)
}

// nk.storage_index_list(index: string, query: string, limit?: number, order?: string[],
// callerId?: string, cursor?: string): StorageIndexResult - Searches a storage index.
// Differs in Lua: the limit counts only objects that the caller may read; an object's score is the
// sum of the boosts (such as `^2`) of the query terms that it matches; not available in `run_once`
// Differs in JavaScript: the limit counts only objects that the caller may read; an object's score
// is the sum of the boosts (such as `^2`) of the query terms that it matches; not available in
// `InitModule`
func storageIndexList(c Call) {
	r := index.FindRequest{Index: c.CheckString(1), Query: c.OptString(2, ""),
		Order: c.stringList(4, "field"), Reader: c.optionalID(5, "caller ID")}
	r.Limit = c.intBetween(3, 100, 1, index.PageObjectsMax, "invalid limit: expects value 1-10000")
	r.Cursor = c.cursor(6)
	var all []any
	next, err := c.api.FindObjects(c.CallContext(), r,
		func(o *storage.Object) { all = append(all, c.convertObject(o)) })
	c.check("error in storage index list", err)
	c.returnPage("objects", all, next)
}

// nk.storage_delete(keys: StorageDeleteRequest[]): void - Deletes objects atomically.
// Differs in Lua: a value that is a list raises an error, whereas Nakama loses the data; a
// `permission_write` of 2 is stored as 0; `transaction_bytes_max` limits a call; an owner need
// not have an account
// Differs in JavaScript: a `permissionWrite` of 2 is stored as 0; `transaction_bytes_max` limits a
// call; an owner need not have an account
func storageDelete(c Call) {
	ids := readList(c, 1, c.table(1), "object IDs", readObjectID)
	c.check("failed to remove storage", c.api.DeleteObjects(c.CallContext(), ids))
}

// nk.storage_write_retry(keys: StorageReadRequest[], update: (objects: StorageObject[]) =>
// StorageWriteRequest[], retries: number): StorageWriteAck[] - Reads, updates and writes objects,
// and starts over after a version conflict.
// Differs: an error in the update function propagates unchanged
func storageWriteRetry(c Call) {
	const failure = "failed to write storage objects with retry"
	ids := c.keysToRead()
	update, retries := c.function(2), c.CheckInt(3)
	c.expect(retries >= 0 && retries <= 10, 3, "max retries must be a value between 0 and 10")
	if len(ids) == 0 {
		c.Return([]any{})
		return
	}
	objects, acks, err := c.api.RetryWrite(c.CallContext(), retries, func() []storage.Object {
		writes := c.Invoke(update, c.loadObjects(ids))
		if writes.Kind != KindTable {
			c.RaiseError("%s: update function error: expects to return a valid table", failure)
		}
		return readList(c, c.ArgCount()+1, writes, "data", readObject)
	})
	c.check(failure, err)
	c.Return(ackList(objects, acks))
}
