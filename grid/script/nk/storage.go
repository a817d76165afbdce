package nk

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/storage"
)

// nk.storage_write(objects: StorageWriteRequest[]): StorageWriteAck[] - Writes objects atomically.
// Differs in Lua: a value that is a list raises an error, whereas Nakama loses the data; a
// `permission_write` of 2 is stored as 0; up to 12,800 objects and 8 MiB per call; an owner need
// not have an account
// Differs in JavaScript: a `permissionWrite` of 2 is stored as 0; up to 12,800 objects and 8 MiB
// per call; an owner need not have an account
func storageWrite(c Call) {
	objects := readList(c, 1, c.table(1), "data", readObject)
	acks, err := c.writeObjects(objects)
	c.check("failed to write storage objects", err)
	c.Return(ackList(objects, acks))
}

func (c Call) writeObjects(all []storage.Object) ([]storage.Ack, error) {
	if len(all) == 0 || len(all) > storage.BatchObjectsMax {
		result, err := c.backend.Commit(c.CallContext(), &backend.Batch{Writes: all})
		return result.Acks, err
	}
	r, err := try(c, storage.Write, &storage.WriteRequest{Objects: all})
	return r.Acks, err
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

// loadObjects reads objects. Like Nakama, it returns an object once, however often it is named.
func (c Call) loadObjects(ids []storage.ObjectID) (out []any) {
	if len(ids) > 1 {
		seen := make(map[storage.ObjectID]bool, len(ids))
		ids = slices.DeleteFunc(slices.Clone(ids), func(id storage.ObjectID) (again bool) {
			id.Version = ""
			again, seen[id] = seen[id], true
			return again
		})
	}
	for chunk := range slices.Chunk(ids, storage.BatchObjectsMax) {
		r := storage.ReadRequest{Objects: chunk}
		found := must(c, "failed to read storage objects", storage.Read, &r)
		out = c.appendObjects(out, found.Objects)
	}
	return out
}

// appendObjects converts storage objects to script values and appends them to out. It converts one
// object at a time, so that the script's resource limits are checked between objects.
func (c Call) appendObjects(out []any, objects []storage.Object) []any {
	for i := range objects {
		c.spendBytes(len(objects[i].Value))
		v, err := c.Convert(StorageObject(&objects[i]))
		c.check("error decoding JSON", err)
		out = append(out, v.Native)
	}
	return out
}

// shortPagesMax bounds the work of listing all users' storage objects, which could be slow in a
// large game. After this many partly filled pages, storageList returns the objects found so far and
// a cursor. The value allows one such page for public objects and one for private objects.
const shortPagesMax = 2

// nk.storage_list(userId: string | null | void, collection: string, limit?: number,
// cursor?: string, callerId?: string): Required<StorageObjectList> - Lists a collection for one
// player, or for all players.
// Differs: if neither a user nor a caller is given, it lists public objects first. To find the
// others it scans up to 10,000 objects per call, so a short page may still have a cursor. An
// [index](../howto/storage.md#indexes) is much faster
func storageList(c Call) {
	r := storage.ListRequest{Owner: c.optionalID(1, "user_id"), Collection: c.OptString(2, ""),
		Public: c.OptString(1, "") == "", ByPermission: true}
	limit, by := c.intBetween(3, 100, 0, math.MaxInt, "limit must not be negative"), c.caller(5)
	r.Hidden = r.Public && by.Server
	c.expect(nakama.SetStorageCursor(&r, c.OptString(4, "")), 4,
		"expects cursor to be valid when provided")
	var out []any
	// Fetch several pages if necessary, because a page of large objects holds fewer than requested.
	for short := 0; len(out) < limit && short < shortPagesMax; {
		r.Limit = min(limit-len(out), storage.PageObjectsMax)
		page := mustAs(c, by, "failed to list storage objects", storage.List, &r)
		out = c.appendObjects(out, page.Objects)
		if r.Hidden && len(page.Objects) < r.Limit {
			short++
		}
		if r.Cursor = page.Next; r.Cursor == nil {
			break
		}
	}
	c.returnPage("objects", out, r.Cursor)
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
	limit := c.intBetween(3, 100, 1, index.PageObjectsMax, "invalid limit: expects value 1-10000")
	all, next := collect(limit, limit, c.cursor(6), func(n int, cursor []byte) ([]any, []byte) {
		r.Limit, r.Cursor = n, cursor
		page := must(c, "error in storage index list", index.Find, &r)
		return c.appendObjects(nil, page.Objects), page.Next
	})
	c.returnPage("objects", all, next)
}

// nk.storage_delete(keys: StorageDeleteRequest[]): void - Deletes objects atomically.
// Differs in Lua: a value that is a list raises an error, whereas Nakama loses the data; a
// `permission_write` of 2 is stored as 0; up to 12,800 objects and 8 MiB per call; an owner need
// not have an account
// Differs in JavaScript: a `permissionWrite` of 2 is stored as 0; up to 12,800 objects and 8 MiB
// per call; an owner need not have an account
func storageDelete(c Call) {
	const failure = "failed to remove storage"
	ids := readList(c, 1, c.table(1), "object IDs", readObjectID)
	if len(ids) == 0 || len(ids) > storage.BatchObjectsMax {
		c.commit(failure, &backend.Batch{Deletes: ids})
	} else {
		must(c, failure, storage.Delete, &storage.DeleteRequest{Objects: ids})
	}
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
	for attempt := 0; ; attempt++ {
		writes := c.Invoke(update, c.loadObjects(ids))
		if writes.Kind != KindTable {
			c.RaiseError("%s: update function error: expects to return a valid table", failure)
		}
		objects := readList(c, c.ArgCount()+1, writes, "data", readObject)
		acks, err := c.writeObjects(objects)
		if !storage.IsVersionError(err) {
			c.check(failure, err)
			c.Return(ackList(objects, acks))
			return
		}
		if attempt == retries {
			c.RaiseError("%s: Storage write retries exhausted.", failure)
		}
		c.backOff(attempt)
	}
}

// backOff sleeps with jitter, so that conflicting writers retry at different times.
func (c Call) backOff(attempt int) {
	var jitter [1]byte
	c.Calls.Random(jitter[:])
	pause := time.Duration(min(2<<attempt, 20)+int(jitter[0])%10) * time.Millisecond
	c.Wait(func() { clock.Wait(c.Clock, pause, c.CallContext().Done()) })
}
