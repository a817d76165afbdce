package backend

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/storage"
)

// WriteObjects writes any number of objects atomically.
func (a *API) WriteObjects(ctx context.Context, all []storage.Object) ([]storage.Ack, error) {
	if len(all) == 0 || len(all) > storage.BatchObjectsMax {
		result, err := a.Commit(ctx, &Batch{Writes: all})
		return result.Acks, err
	}
	r, err := Do(ctx, a.Client, storage.Write, &storage.WriteRequest{Objects: all})
	return r.Acks, err
}

// DeleteObjects deletes any number of objects atomically.
func (a *API) DeleteObjects(ctx context.Context, ids []storage.ObjectID) error {
	if len(ids) == 0 || len(ids) > storage.BatchObjectsMax {
		_, err := a.Commit(ctx, &Batch{Deletes: ids})
		return err
	}
	return run(ctx, a, storage.Delete, &storage.DeleteRequest{Objects: ids})
}

// Visitor receives storage objects one at a time, so that a script's limits are checked between
// them.
type Visitor func(*storage.Object)

func (visit Visitor) each(all []storage.Object) {
	for i := range all {
		visit(&all[i])
	}
}

// ReadObjects reads objects. Like Nakama, it returns an object once, however often it is named.
func (a *API) ReadObjects(ctx context.Context, ids []storage.ObjectID, visit Visitor) error {
	if len(ids) > 1 {
		seen := make(map[storage.ObjectID]bool, len(ids))
		ids = slices.DeleteFunc(slices.Clone(ids), func(id storage.ObjectID) (again bool) {
			id.Version = ""
			again, seen[id] = seen[id], true
			return again
		})
	}
	for size := storage.BatchObjectsMax; len(ids) > 0; {
		size = min(size, len(ids))
		found, err := Do(ctx, a.Client, storage.Read, &storage.ReadRequest{Objects: ids[:size]})
		switch {
		case storage.IsReplySizeError(err): // a single object always fits
			size = (size + 1) / 2
		case err != nil:
			return err
		default:
			visit.each(found.Objects)
			ids = ids[size:]
		}
	}
	return nil
}

// shortPagesMax bounds the work of listing all users' storage objects, which could be slow in a
// large game. After this many partly filled pages, ListObjects returns the objects found so far and
// a cursor. The value allows one such page for public objects and one for private objects.
const shortPagesMax = 2

// NewObjectList returns the request for ListObjects. A nil owner selects all users. The second
// result is false if the cursor is invalid.
func NewObjectList(
	by grid.Caller, owner *grid.ID, collection string, limit int, cursor string,
) (r storage.ListRequest, ok bool) {
	r = storage.ListRequest{Owner: *cmp.Or(owner, new(grid.ID)), Collection: collection,
		Limit: limit, Public: owner == nil, Hidden: owner == nil && by.Server, ByPermission: true}
	ok = nakama.SetStorageCursor(&r, cursor)
	return r, ok
}

// ListObjects lists up to r.Limit objects. It fetches several pages if necessary, because a page of
// large objects holds fewer than requested.
func (a *API) ListObjects(
	ctx context.Context, by grid.Caller, r storage.ListRequest, visit Visitor,
) (next []byte, _ error) {
	for left, short := r.Limit, 0; left > 0 && short < shortPagesMax; {
		r.Limit = min(left, storage.PageObjectsMax)
		page, err := DoAs(ctx, a.Client, by, storage.List, &r)
		if visit.each(page.Objects); r.Hidden && len(page.Objects) < r.Limit {
			short++
		}
		if r.Cursor, left = page.Next, left-len(page.Objects); err != nil || r.Cursor == nil {
			return nil, err
		}
	}
	return r.Cursor, nil
}

// FindObjects searches a storage index for up to r.Limit objects.
func (a *API) FindObjects(
	ctx context.Context, r index.FindRequest, visit Visitor,
) (next []byte, _ error) {
	for {
		page, err := Do(ctx, a.Client, index.Find, &r)
		visit.each(page.Objects)
		r.Cursor, r.Limit = page.Next, r.Limit-len(page.Objects)
		if err != nil || r.Cursor == nil || r.Limit <= 0 {
			return r.Cursor, err
		}
	}
}

// ErrRetries is returned when RetryWrite gives up.
var ErrRetries = fault.New(fault.Aborted, "Storage write retries exhausted.")

// RetryWrite writes the objects that prepare returns, and starts over after a version conflict.
func (a *API) RetryWrite(
	ctx context.Context, retries int, prepare func() []storage.Object,
) ([]storage.Object, []storage.Ack, error) {
	for attempt := 0; ; attempt++ {
		objects := prepare()
		if acks, err := a.WriteObjects(ctx, objects); !storage.IsVersionError(err) {
			return objects, acks, err
		} else if attempt == retries {
			return nil, nil, ErrRetries
		}
		var jitter [1]byte // makes conflicting writers retry at different times
		a.Calls.Random(jitter[:])
		pause := time.Duration(min(2<<attempt, 20)+int(jitter[0])%10) * time.Millisecond
		a.vm.Wait(func() { clock.Wait(a.node.Clock, pause, ctx.Done()) })
	}
}
