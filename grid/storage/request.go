package storage

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// The message kinds of storage requests.
const (
	KindWrite  grid.Kind = 0x0601
	KindRead   grid.Kind = 0x0602
	KindDelete grid.Kind = 0x0603
	KindList   grid.Kind = 0x0604
)

// WriteRequest writes objects, all or none. Encoding: [objects], each [collection, key, owner or
// nil, value, expected version, read permission, write permission].
//
//codec:generate request
type WriteRequest struct {
	Objects []Object `codec:"written" sdk:"required"`
}

// appendWritten encodes an object without the fields that the server sets.
//
//protocol:wire Collection:string Key:string Owner:id? Value:string Version:string
//protocol:wire Read:number=none,owner,all Write:number=none,owner,all
func appendWritten(b []byte, o Object) []byte {
	b = pack.AppendString(pack.AppendString(pack.AppendArray(b, 7), o.Collection), o.Key)
	b = pack.AppendString(pack.AppendString(appendOwner(b, o.Owner), o.Value), o.Version)
	return appendAccess(appendAccess(b, o.Read), o.Write)
}

// appendOwner appends an owner's user id, or msgpack nil if there is no owner.
//
//protocol:wire id?
func appendOwner(b []byte, id grid.ID) []byte { return grid.AppendWhom(b, id) }

// The numbers that Nakama uses for storage permissions.
const (
	noneNumber  = 0
	ownerNumber = 1
	allNumber   = 2
)

// Number returns Nakama's number for the permission. See AccessOf.
func (a Access) Number() int {
	switch a {
	case ByOwner:
		return ownerNumber
	case ByAll:
		return allNumber
	case ByNone:
		return noneNumber
	}
	return int(a) // pass an invalid value through, so that the server rejects it
}

// AccessOf converts Nakama's permission number: 0 is ByNone, 1 ByOwner and 2 ByAll. Other numbers
// give an invalid Access.
func AccessOf(n int64) Access {
	switch n {
	case noneNumber:
		return ByNone
	case ownerNumber:
		return ByOwner
	case allNumber:
		return ByAll
	}
	return invalidAccess
}

// appendAccess encodes a permission as Nakama's number: 0 for nobody, 1 for the owner, 2 for all.
//
//protocol:wire number=none,owner,all
func appendAccess(b []byte, a Access) []byte { return pack.AppendUint(b, uint64(a.Number())) }

func readAccess(in *pack.Cursor) Access { return AccessOf(in.Int()) }

const invalidAccess Access = 0xff

// ReadRequest reads objects. Encoding: [ids], each [collection, key, owner or nil, version]. The
// version is ignored.
//
//codec:generate request
type ReadRequest struct {
	Objects []ObjectID `sdk:"required"`
}

// DeleteRequest deletes objects atomically: [ids], encoded as in ReadRequest.
//
//codec:generate request
type DeleteRequest struct {
	Objects []ObjectID `sdk:"required"`
}

// ListRequest lists the objects in a collection that the caller may read: [collection, owner or
// nil, limit, cursor]. One owner's objects are sorted by key. A listing of public objects encodes
// the owner as nil.
//
//codec:generate request
type ListRequest struct {
	// Collection may be empty, which lists all of the owner's collections in order.
	Collection string  `audit:"target"`
	Owner      grid.ID `codec:"scope,with=Public" nakama:"user_id"` // zero for global objects
	// Public lists the publicly readable objects of all owners, sorted by key and then owner.
	Public bool
	Limit  int    // page size, up to PageObjectsMax; 0 means the maximum
	Cursor []byte // the Next value of the previous reply; nil for the first page
	// Hidden extends a public listing with the non-public objects, which come last and are sorted
	// by owner. It is ignored for players. The listing then scans all objects, so pages may be
	// empty.
	Hidden bool `codec:"omitempty"`
	// ByPermission orders one owner's objects by read permission (none, owner, all) and then by
	// key. Very large collections are listed by key alone. Use the same value for every page.
	ByPermission bool `codec:"omitempty"`
}

// appendScope appends the owner whose objects are listed, or nil for a public listing.
//
//protocol:wire id?
func appendScope(b []byte, owner grid.ID, public bool) []byte {
	if public {
		return pack.AppendNil(b)
	}
	return pack.AppendBytes(b, owner[:])
}
