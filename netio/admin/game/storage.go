package game

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for storage objects.
var (
	ListCollections = route.New(route.Spec{Name: "storage.collections",
		Pattern: "GET /admin/storage/collections", Doc: "List storage collections",
		Scope: route.StorageRead}, listCollections)
	ListObjects = route.New(route.Spec{Name: "storage.list", Pattern: "GET /admin/storage",
		Doc: "List storage objects", Scope: route.StorageRead}, listObjects)
	GetObject = route.New(route.Spec{Name: "storage.get", Pattern: "GET /admin/storage/object",
		Doc: "Show a storage object", Scope: route.StorageRead}, getObject)
	WriteObject = route.New(route.Spec{Name: "storage.write", Pattern: "POST /admin/storage/write",
		Doc: "Create or edit a storage object", Scope: route.StorageWrite, Changes: true,
		BodyBytes: 3 * storage.ValueBytesMax}, writeObject) // escaping makes the value longer
	DeleteObject = route.New(route.Spec{Name: "storage.delete",
		Pattern: "POST /admin/storage/delete", Doc: "Delete a storage object",
		Scope: route.StorageWrite, Changes: true}, deleteObject)
	ImportObjects = route.New(route.Spec{Name: "storage.import",
		Pattern: "POST /admin/storage/import", Doc: "Import storage objects from a file",
		Scope: route.StorageWrite, Changes: true, Slow: true, BodyBytes: 32 << 20}, importObjects)

	storageRoutes = route.List(ListCollections, ListObjects, GetObject, WriteObject, DeleteObject,
		ImportObjects)
)

// CollectionsRequest asks for the collections whose names begin with a prefix.
type CollectionsRequest struct {
	Prefix string `json:"prefix,omitempty"`
	route.Page
}

// CollectionList is a page of collection names, in order.
type CollectionList struct {
	Collections []string `json:"collections"`
	Cursor      string   `json:"cursor,omitempty"`
}

func listCollections(c *route.Call, q *CollectionsRequest) (CollectionList, error) {
	after, err := decodeCursor(q.Cursor)
	if err != nil {
		return CollectionList{}, err
	}
	names, err := storage.Collections(c, c.Records, q.Prefix, string(after), q.Limit+1)
	if len(names) > q.Limit {
		return CollectionList{names[:q.Limit], encodeCursor([]byte(names[q.Limit-1]))}, err
	}
	return CollectionList{Collections: names}, err
}

// ObjectName identifies a storage object.
type ObjectName struct {
	Owner      route.ID `json:"user_id,omitzero" audit:"target"` // omitted for a global object
	Collection string   `json:"collection" audit:"target"`
	Key        string   `json:"key" audit:"target"`
}

// StoredObject is a storage object with its owner's name.
type StoredObject struct {
	ObjectName
	Username string    `json:"username,omitempty"`
	Value    string    `json:"value"` // JSON text
	Version  string    `json:"version"`
	Read     string    `json:"read"`  // which players may read it: "owner", "all" or "none"
	Write    string    `json:"write"` // "owner" or "none"
	Created  time.Time `json:"created"`
	Updated  time.Time `json:"updated"`
}

// accessNames holds the name of each storage.Access.
var accessNames = storage.ByOwner.Words()

func storedObject(o *storage.Object, username string) StoredObject {
	return StoredObject{ObjectName{route.ID(o.Owner), o.Collection, o.Key}, username, o.Value,
		o.Version, accessNames[o.Read], accessNames[o.Write], timeOf(o.Created), timeOf(o.Updated)}
}

// ObjectsRequest selects storage objects. Omitted fields select all objects.
type ObjectsRequest struct {
	Collection string    `json:"collection,omitempty"`
	Owner      *route.ID `json:"user_id,omitempty"`    // the zero id selects global objects
	KeyPrefix  string    `json:"key_prefix,omitempty"` // needs a collection and an owner
	route.Page
}

// ObjectList is a page of objects, ordered by owner, collection and key. Large values shorten it.
type ObjectList struct {
	Objects []StoredObject `json:"objects"`
	Cursor  string         `json:"cursor,omitempty"`
}

func listObjects(c *route.Call, q *ObjectsRequest) (ObjectList, error) {
	cursor, err := decodeCursor(q.Cursor)
	if err != nil {
		return ObjectList{}, err
	}
	page, err := storage.Browse(c, c.Records, storage.Selection{Collection: q.Collection,
		Owner: (*grid.ID)(q.Owner), KeyPrefix: q.KeyPrefix}, q.Limit, cursor)
	if err != nil {
		return ObjectList{}, err
	}
	owners := convert(page.Objects, func(o storage.Object) grid.ID { return o.Owner })
	names, err := usernames(c, slices.Compact(owners))
	return ObjectList{convert(page.Objects, func(o storage.Object) StoredObject {
		return storedObject(&o, names[o.Owner])
	}), encodeCursor(page.Next)}, err
}

// read returns the named object, or a NOT_FOUND error.
func (n *ObjectName) read(c *route.Call) (*storage.Object, error) {
	found, err := route.Do(c, storage.Read, &storage.ReadRequest{Objects: []storage.ObjectID{
		{Collection: n.Collection, Key: n.Key, Owner: grid.ID(n.Owner)}}})
	if err != nil {
		return nil, err
	}
	if len(found.Objects) == 0 {
		return nil, fault.New(fault.NotFound, "the object does not exist")
	}
	return &found.Objects[0], nil
}

func getObject(c *route.Call, q *ObjectName) (StoredObject, error) {
	o, err := q.read(c)
	if err != nil {
		return StoredObject{}, err
	}
	names, err := usernames(c, []grid.ID{o.Owner})
	return storedObject(o, names[o.Owner]), err
}
