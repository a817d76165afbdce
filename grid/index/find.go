package index

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/storage"
)

func (x *Indexes) find(ctx context.Context, r *FindRequest) (reply storage.ListReply, err error) {
	q, err := query.Parse(r.Query)
	if err != nil {
		return reply, err
	}
	f, root, err := x.current(ctx, r, q)
	if err != nil {
		return reply, err
	}
	by := &grid.Caller{User: r.Reader, Server: r.Reader == grid.ID{}}
	from, hits, err := newSearch(root, q, by, r.Order).page(r)
	if err != nil {
		return reply, err
	}
	done := 0
	reply.Objects, done, err = f.objects(ctx, by, hits[:min(r.Limit, len(hits))])
	if err == nil && done < len(hits) {
		reply.Next = nextCursor(r, from, hits[:done])
	}
	return reply, err
}

// current returns an up-to-date view of a request's index, retrying if the index is replaced
// meanwhile.
func (x *Indexes) current(
	ctx context.Context, r *FindRequest, q *query.Query,
) (*follower, *node, error) {
	for f := x.serving(r, q); f != nil; f = x.serving(r, q) {
		root, err := f.current(ctx)
		if err != error(errReplaced) || x.serving(r, q) == f {
			return f, root, err
		}
	}
	return nil, nil, fault.New(fault.NotFound, "index %q not found", r.Index)
}

// objects returns the storage objects for the search results, up to storage.ReplyBytesMax in total.
// It also returns how many results it processed.
func (f *follower) objects(
	ctx context.Context, by *grid.Caller, hits []hit,
) (all []storage.Object, done int, err error) {
	size := 0
	add := func(_ storage.ObjectID, o *storage.Object) bool {
		if o != nil && o.ReadBy(by) { // recheck: the object may have been deleted or made private
			size += len(o.Value) + len(o.Collection) + len(o.Key)
			if size > storage.ReplyBytesMax && len(all) > 0 {
				return false
			}
			all = append(all, *o)
		}
		done++
		return true
	}
	var ids []storage.ObjectID
	for _, h := range hits {
		if !f.Only {
			ids = append(ids, h.id())
		} else if !add(h.id(), &h.Object) {
			break
		}
	}
	err = f.journal.Read(ctx, ids, add)
	return all, done, err
}
