package storage

import (
	"cmp"
	"context"
	"unicode"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// byCollection is the index that sorts all objects by collection, owner and key.
const byCollection = "by_collection"

// startingWith returns the bounds of the names that begin with a prefix.
func startingWith(prefix string) (from, to []record.Value) {
	return []record.Value{record.String(prefix)},
		[]record.Value{record.String(prefix + string(unicode.MaxRune))}
}

// Collections returns, in order, up to limit collection names that begin with prefix and sort after
// the name in after. Each name costs one index lookup, however many objects the collection has.
func Collections(
	ctx context.Context, store record.Store, prefix, after string, limit int,
) (names []string, _ error) {
	err := cmp.Or(checkName("collection", []byte(prefix)), checkName("cursor", []byte(after)))
	if err != nil {
		return nil, err
	}
	rows := record.Range{Index: byCollection, Limit: 1}
	rows.From, rows.To = startingWith(prefix)
	err = store.View(ctx, func(r record.Reader) error {
		names = nil
		for last := after; len(names) < limit; names = append(names, last) {
			rows.From[0] = record.String(max(prefix, last+"\x01")) // names contain no zero bytes
			page, err := r.Scan(Objects, rows)
			if err != nil || len(page.Rows) == 0 {
				return err
			}
			last = page.Rows[0].Key[1].Text()
		}
		return nil
	})
	return names, err
}

// Selection selects objects for Browse. Empty fields select all objects.
type Selection struct {
	Collection string
	Owner      *grid.ID // a zero id selects the global objects
	KeyPrefix  string   // needs both Collection and Owner
}

// Browse returns a page of objects regardless of their permissions, ordered by owner, collection
// and key. It reads only that page, so its cost does not depend on the number of objects.
func Browse(
	ctx context.Context, store record.Store, s Selection, limit int, cursor []byte,
) (reply ListReply, err error) {
	rows := record.Range{Limit: limit, After: cursor}
	err = cmp.Or(
		checkName("collection", []byte(s.Collection)), checkName("key", []byte(s.KeyPrefix)))
	switch {
	case err != nil:
		return reply, err
	case s.KeyPrefix != "" && (s.Owner == nil || s.Collection == ""):
		return reply, fault.New(fault.InvalidArgument,
			"a search by key needs both a collection and an owner")
	case s.Owner != nil:
		rows.Prefix = (&ListRequest{Owner: *s.Owner, Collection: s.Collection}).ownerPrefix()
	case s.Collection != "":
		rows.Index, rows.Prefix = byCollection, []record.Value{record.String(s.Collection)}
	}
	if s.KeyPrefix != "" {
		rows.From, rows.To = startingWith(s.KeyPrefix)
	}
	page, err := tables.Scan(ctx, store, Objects, rows)
	reply.Next = page.Next
	for _, row := range page.Rows {
		o, err := parseStored(row)
		if err != nil {
			return reply, err
		}
		reply.Objects = append(reply.Objects, o.object(row.Key))
	}
	return reply, err
}
