package game

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/admin/route"
)

// WriteObjectRequest creates or edits a storage object.
type WriteObjectRequest struct {
	ObjectName
	Value string `json:"value"` // JSON text, which is stored verbatim
	// Version is the version that an edit replaces. Without it, the object must not exist yet.
	Version string `json:"version,omitempty"`
	// Read and Write change the permissions. By default an object keeps its permissions, and a new
	// one gets "owner".
	Read  string `json:"read,omitempty" audit:"detail"`
	Write string `json:"write,omitempty" audit:"detail"`
}

// errChanged rejects a change that is based on outdated data.
func errChanged(what string) error {
	return fault.New(fault.Aborted, "the %s has changed since you loaded it, so your change was "+
		"not made: open it again to see its current value", what)
}

func writeObject(c *route.Call, q *WriteObjectRequest) (reply StoredObject, err error) {
	o := &storage.Object{Collection: q.Collection, Key: q.Key, Owner: grid.ID(q.Owner)}
	version := cmp.Or(q.Version, storage.AnyNew)
	isNew := version == storage.AnyNew
	username, err := q.auditOwner(c)
	if !isNew { // an object can outlive its owner's account, so only a new one needs the account
		o, err = q.read(c)
	}
	if err != nil {
		return reply, err
	}
	was := *o
	if err := cmp.Or(setAccess(&o.Read, q.Read), setAccess(&o.Write, q.Write)); err != nil {
		return reply, err
	}
	o.Value, o.Version = q.Value, version
	c.Unchanged(*o == was)
	written, err := route.Do(c, storage.Write, &storage.WriteRequest{Objects: []storage.Object{*o}})
	switch conflict := storage.IsVersionError(err); {
	case conflict && isNew:
		return reply, fault.New(fault.AlreadyExists,
			"the object already exists: to replace it, edit its current version")
	case conflict:
		return reply, errChanged("object")
	case err != nil:
		return reply, err
	}
	ack := written.Acks[0]
	o.Version, o.Created, o.Updated = ack.Version, ack.Created, ack.Updated
	return storedObject(o, username), nil
}

// auditOwner adds the owner's username to the audit entry and returns it. A global object has none.
func (n *ObjectName) auditOwner(c *route.Call) (string, error) {
	if n.Owner == (route.ID{}) {
		return "", nil
	}
	x, err := affected(c, n.Owner)
	if err != nil {
		return "", err
	}
	return x.Username, nil
}

// setAccess sets a permission from its name, unless the name is empty.
func setAccess(to *storage.Access, name string) error {
	if i := slices.Index(accessNames, name); i >= 0 {
		*to = storage.Access(i)
	} else if name != "" {
		return invalid("unknown permission %.32q: want owner, all or none", name)
	}
	return nil
}

// DeleteObjectRequest deletes a storage object if it still has the given version.
type DeleteObjectRequest struct {
	ObjectName
	Version string `json:"version"`
}

func deleteObject(c *route.Call, q *DeleteObjectRequest) (route.Empty, error) {
	_, _ = q.auditOwner(c) // an object can outlive its owner's account
	o, err := q.read(c)
	if err != nil {
		return route.Empty{}, err
	}
	o.Version = q.Version
	_, err = route.Do(c, storage.Delete,
		&storage.DeleteRequest{Objects: []storage.ObjectID{o.ID()}})
	if fault.CodeOf(err) == fault.InvalidArgument { // the read has validated all but the version
		err = errChanged("object")
	}
	return route.Empty{}, err
}
