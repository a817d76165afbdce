package nakama

import (
	"cmp"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
	"github.com/thronggrid/throng/grid/storage"
)

var storageMethods = []Method{
	{Name: "WriteStorageObjects", Route: "PUT /v2/storage", Body: "*",
		Handler: Handle(writeObjects)},
	{Name: "DeleteStorageObjects", Route: "PUT /v2/storage/delete", Body: "*",
		Handler: Handle(deleteObjects)},
	{Name: "ReadStorageObjects", Route: "POST /v2/storage", Body: "*", Large: true,
		Handler: Handle(readObjects)},
	{Name: "ListStorageObjects", Route: "GET /v2/storage/{collection}", Large: true,
		Handler: Handle(listObjects), Aliases: []string{
			"GET /v2/storage/{collection}/{user_id}",
			"GET /v2/storage/{collection}/{$}", // SDKs send this path for an empty user ID
		}},
}

// replyBytesMax is the approximate limit on the total size of the values in one reply.
const replyBytesMax = 16 << 20

var (
	errUserID = invalid("Invalid user ID - make sure user ID is a valid UUID.")
	// errNameTooLong is a client error that Nakama reports as Internal. Transports normally log an
	// Internal error and hide its message. Setting Thrown prevents both.
	errNameTooLong = &fault.Error{Code: fault.Internal, Thrown: true,
		Message: "Error writing storage objects."}
)

type objectKey struct {
	Collection string `json:"collection" pb:"1"`
	Key        string `json:"key" pb:"2"`
}

type writeObjectsRequest struct {
	Objects []struct {
		objectKey
		Value   string `json:"value" pb:"3"`
		Version string `json:"version" pb:"4"`
		Read    *int   `json:"permission_read" pb:"5,value"`
		Write   *int   `json:"permission_write" pb:"6,value"`
	} `json:"objects" pb:"1"`
}

// writeObjects stores the caller's objects atomically.
func writeObjects(c *Call, q *writeObjectsRequest) (out ackList, err error) {
	const ownerOnly = 1
	objects := make([]storage.Object, len(q.Objects))
	for i, o := range q.Objects {
		if max(utf8.RuneCountInString(o.Collection), utf8.RuneCountInString(o.Key)) >
			storage.NameCharactersMax {
			return out, errNameTooLong
		}
		objects[i] = storage.Object{
			Collection: o.Collection, Key: o.Key, Value: o.Value, Version: o.Version,
			Read:  storage.AccessOf(int64(valueOr(o.Read, ownerOnly))),
			Write: storage.AccessOf(int64(valueOr(o.Write, ownerOnly)))}
	}
	reply, err := write(c, storage.Write, &storage.WriteRequest{Objects: objects})
	out.Acks = make([]StorageObjectAck, len(reply.Acks))
	for i := range reply.Acks {
		objects[i].Owner = c.Caller.User
		out.Acks[i] = NewStorageObjectAck(&objects[i], &reply.Acks[i])
	}
	return out, asInvalid(err, fault.FailedPrecondition) // for example, on a version conflict
}

type deleteObjectsRequest struct {
	ObjectIDs []struct {
		objectKey
		Version string `json:"version" pb:"3"`
	} `json:"object_ids" pb:"1"`
}

// deleteObjects deletes the caller's objects atomically.
func deleteObjects(c *Call, q *deleteObjectsRequest) (Empty, error) {
	ids := make([]storage.ObjectID, len(q.ObjectIDs))
	for i, o := range q.ObjectIDs {
		ids[i] = storage.ObjectID{Collection: o.Collection, Key: o.Key, Version: o.Version}
	}
	return noReply(write(c, storage.Delete, &storage.DeleteRequest{Objects: ids}))
}

type readObjectsRequest struct {
	ObjectIDs []struct {
		objectKey
		UserID string `json:"user_id" pb:"3"`
	} `json:"object_ids" pb:"1"`
}

// ReadsOneObject reports whether a request reads a single storage object, which the limits keep to
// half of the size that other replies of a Large method can have.
func ReadsOneObject(request any, l *grid.Limits) bool {
	q, ok := request.(*readObjectsRequest)
	return ok && len(q.ObjectIDs) == 1 &&
		l.Of(grid.StorageValueBytesBound) <= storage.ReplyBytesMax/2
}

// readObjects returns the requested objects, sorted and without duplicates.
func readObjects(c *Call, q *readObjectsRequest) (out objectList, err error) {
	ids := make([]storage.ObjectID, len(q.ObjectIDs))
	for i, o := range q.ObjectIDs {
		ids[i] = storage.ObjectID{Collection: o.Collection, Key: o.Key}
		if ids[i].Owner, err = parseObjectOwner(o.UserID); err != nil {
			return out, err
		}
	}
	slices.SortFunc(ids, func(a, b storage.ObjectID) int {
		return cmp.Or(cmp.Compare(a.Collection, b.Collection), cmp.Compare(a.Key, b.Key),
			slices.Compare(a.Owner[:], b.Owner[:]))
	})
	found, err := readAll(c, slices.Compact(ids), replyBytesMax)
	return newObjectList(found, nil), err
}

var errReadSize = &fault.Error{Code: fault.ResourceExhausted, Message: fmt.Sprintf(
	"these objects have more than %d bytes: ask for fewer at a time", replyBytesMax)}

// readAll reads storage objects. If they do not fit into one request or reply, it reads each half
// of the list separately. It fails once the byte budget is used up.
func readAll(
	c *Call, ids []storage.ObjectID, budget int,
) (all []storage.Object, err error) {
	if len(ids) <= storage.BatchObjectsMax {
		found, err := do(c, storage.Read, &storage.ReadRequest{Objects: ids})
		if !storage.IsReplySizeError(err) { // a single object always fits
			return found.Objects, err
		}
	}
	if budget <= 0 {
		return nil, errReadSize
	}
	half := len(ids) / 2
	if all, err = readAll(c, ids[:half], budget); err != nil {
		return nil, err
	}
	rest, err := readAll(c, ids[half:], budget-sizeOf(all))
	return append(all, rest...), err
}

func sizeOf(all []storage.Object) (bytes int) {
	for i := range all {
		bytes += len(all[i].Value)
	}
	return bytes
}

// parseObjectOwner parses a user ID. The empty string means the system user.
func parseObjectOwner(text string) (grid.ID, error) {
	if text == "" {
		return grid.ID{}, nil
	}
	return parseID(text, errUserID)
}

type listObjectsRequest struct {
	Collection string `json:"collection" pb:"2"`
	UserID     string `json:"user_id" pb:"1"`
	pagination `pb:"limit=3,cursor=4"`
}

// SetStorageCursor sets the cursor of an otherwise complete request, from a text that Throng or
// Nakama issued. It reports whether the text is well formed.
func SetStorageCursor(r *storage.ListRequest, text string) (ok bool) {
	old, isOld := oldcursor.Parse(text, "storageCursor")
	if !isOld {
		r.Cursor, ok = alias.Cursor(text)
		return ok
	}
	read := old.Int("Read")
	if ok = read >= 0 && read <= 2; ok {
		r.Cursor = r.CursorAfter(&storage.Object{
			Key: old.Text("Key"), Owner: old.ID("UserID"), Read: storage.AccessOf(read)})
	}
	return ok
}

// listObjects returns a page of one user's objects or, without a user ID, of the public objects.
func listObjects(c *Call, q *listObjectsRequest) (out objectList, err error) {
	limit, err := checkLimit(q.Limit, 1, storage.PageObjectsMax)
	owner, ownerErr := parseObjectOwner(q.UserID)
	if err := cmp.Or(err, ownerErr); err != nil {
		return out, err
	}
	r := &storage.ListRequest{Collection: q.Collection, Owner: owner, Public: q.UserID == "",
		Limit: limit, ByPermission: true}
	if !SetStorageCursor(r, q.Cursor) {
		return out, invalid("Malformed cursor was used.")
	}
	// Large objects make the operation return short pages. Keep reading, because many games never
	// request a second page.
	var all []storage.Object
	for {
		page, err := do(c, storage.List, r)
		if err != nil {
			return out, err
		}
		all = append(all, page.Objects...)
		r.Cursor, r.Limit = page.Next, limit-len(all)
		if page.Next == nil || r.Limit == 0 || sizeOf(all) >= replyBytesMax {
			return newObjectList(all, page.Next), nil
		}
	}
}
