// Package storage stores a game's JSON objects, each identified by collection, key and owner. It
// uses record tables and has no state in slots.
//
// # Permissions
//
// A backend has full access to all objects, including global ones, which have no owner. Players can
// write and delete only their own objects, subject to Object.Write, and can read according to
// Object.Read.
//
//	                 ByOwner          ByAll             ByNone
//	Object.Read      its owner        all players       no player
//	Object.Write     its owner        (not allowed)     no player
//
// # Versions
//
// An object's version is a hash of its value. A write or delete that gives a version succeeds only
// if it matches; AnyNew requires that the object does not exist. A batch executes atomically and in
// order.
//
// # Tables
//
//	storage_objects  user_id, collection, key   {"value", "version", "created", "updated", "read",
//	                                            "write"}; the last two are omitted if ByOwner
//	storage_public   collection, key, user_id   one row per publicly readable object
//
// A user's objects are thus contiguous and sorted by collection and key, and private objects do not
// slow down public listings. An index by collection serves the admin API.
//
//	I1  An object is in storage_public exactly if its Read is ByAll.
//	I2  Values are stored verbatim.
//
// # Journals
//
// An indexed collection (package index) has a Journal, which each write updates in its own
// transaction. Writes never read storage_journals, whose single row would be a hot spot.
//
//	storage_journals  0                                  {collection: [phase, last needed], …}
//	storage_heads     collection, lane                   the number of the lane's last change
//	storage_changes   collection, lane, number mod 4096  number, user_id, key
//	storage_recent    collection, updated, user_id, key  a row for each object
//
//	I3  A lane's changes are numbered consecutively, in commit order.
//	I4  Once Journal.Begin has returned, storage_recent has exactly the collection's objects.
//
// # Errors and limits
//
// Validation and permission errors use Nakama's messages on every edge, because games compare them.
// See limits.go for the limits.
package storage
