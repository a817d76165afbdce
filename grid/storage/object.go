package storage

import (
	"github.com/thronggrid/throng/grid"
)

// Access is an object's read or write permission for players. Backends always have access.
type Access uint8

// The permissions that an object can grant to players.
const (
	ByOwner Access = iota // only the owner; the default
	ByAll                 // all players; valid only for reading
	ByNone                // no player, not even the object's owner
)

// Words returns the names of the Access values, indexed by value.
func (Access) Words() []string { return []string{"owner", "all", "none"} }

// AnyNew is the Version that makes a write succeed only if the object does not exist.
const AnyNew = "*"

// Object is a storage object, as read or to be written.
type Object struct {
	// 1 to NameCharactersMax characters each
	Collection, Key string `audit:"target" sdk:"required"`
	// Owner is the owning user, or zero for a global object, which only a backend can write. In a
	// player's write, zero means that player.
	Owner grid.ID `codec:"owner"`
	Value string  `sdk:"required,json"` // a JSON object, stored verbatim
	// Version is a hash of Value. In a write it is the expected current version, which prevents
	// lost updates: "" skips the check, and AnyNew requires that the object does not exist.
	Version          string
	Read             Access `codec:"access" nakama:"permission_read"`
	Write            Access `codec:"access" nakama:"permission_write"`
	Created, Updated int64  `nakama:"-"` // Unix time in microseconds; ignored in writes
}

// ObjectID names an object.
type ObjectID struct {
	Collection, Key string `audit:"target" sdk:"required"`
	// zero for a global object; to read their own objects, players must pass their user id
	Owner   grid.ID `codec:"owner" nakama:"user_id"`
	Version string  // if set, a delete succeeds only for this version
}

// ID returns the object's collection, key, owner and version.
func (o *Object) ID() ObjectID {
	return ObjectID{o.Collection, o.Key, o.Owner, o.Version}
}

// ReadBy reports whether a caller may read the object.
func (o *Object) ReadBy(c *grid.Caller) bool { return mayRead(c, o.Owner, o.Read) }

// Ack is the result of writing one object.
//
//codec:generate append=appendAck
type Ack struct {
	Version          string
	Created, Updated int64 // Unix time in microseconds
}
