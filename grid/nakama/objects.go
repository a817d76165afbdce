package nakama

import (
	"time"

	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/storage"
)

// StorageObject is a stored JSON value with its key, version and permissions.
type StorageObject struct {
	Collection      string    `json:"collection" pb:"1"`
	Key             string    `json:"key" pb:"2"`
	UserID          string    `json:"user_id" pb:"3"`
	Value           JSON      `json:"value" pb:"4"`
	Version         string    `json:"version" pb:"5"`
	PermissionRead  int       `json:"permission_read,omitempty" pb:"6"`
	PermissionWrite int       `json:"permission_write,omitempty" pb:"7"`
	CreateTime      time.Time `json:"create_time" pb:"8"`
	UpdateTime      time.Time `json:"update_time" pb:"9"`
}

// NewStorageObject converts a storage object to Nakama's form.
func NewStorageObject(o *storage.Object) StorageObject {
	return StorageObject{o.Collection, o.Key, o.Owner.String(), JSON(o.Value), o.Version,
		o.Read.Number(), o.Write.Number(), fromMicros(o.Created), fromMicros(o.Updated)}
}

// StorageObjectAck confirms that an object was written.
type StorageObjectAck struct {
	Collection string    `json:"collection" pb:"1"`
	Key        string    `json:"key" pb:"2"`
	Version    string    `json:"version" pb:"3"`
	UserID     string    `json:"user_id" pb:"4"`
	CreateTime time.Time `json:"create_time" pb:"5"`
	UpdateTime time.Time `json:"update_time" pb:"6"`
}

// NewStorageObjectAck converts the result of writing the storage object o to Nakama's form.
func NewStorageObjectAck(o *storage.Object, a *storage.Ack) StorageObjectAck {
	return StorageObjectAck{o.Collection, o.Key, a.Version, o.Owner.String(),
		exactTime(a.Created), exactTime(a.Updated)}
}

type objectList struct {
	Objects []StorageObject `json:"objects,omitempty" pb:"1"`
	Cursor  string          `json:"cursor,omitempty" pb:"2"`
}

func newObjectList(all []storage.Object, next []byte) objectList {
	return objectList{convertAll(all, func(o *storage.Object) StorageObject {
		o.Value = normalize(o.Value)
		return NewStorageObject(o)
	}), alias.OfCursor(next)}
}

type ackList struct {
	Acks []StorageObjectAck `json:"acks,omitempty" pb:"1"`
}
