package tables

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// userRows holds the rows that one request has read from tables that are keyed by user ID.
type userRows struct {
	tables []*record.Table
	rows   map[grid.ID][]*record.Row // one per table
}

type userRowsKey struct{}

// WithUserRows lets the operations of one request share a database round trip. The first to call
// ReadUsers with the returned context also reads its users' rows from the given tables, which must
// be keyed by user ID, and the others find them there. If ctx already does this, it is returned.
//
// The rows are never refreshed, so use the context only for reads, and on one goroutine.
func WithUserRows(ctx context.Context, tables ...*record.Table) context.Context {
	if ctx.Value(userRowsKey{}) != nil {
		return ctx
	}
	return context.WithValue(ctx, userRowsKey{}, &userRows{tables: tables})
}

// OfUsers returns each user's row of a table that is keyed by user ID. A missing row is nil. The
// rows must not be modified.
func OfUsers(
	ctx context.Context, s record.Store, t *record.Table, users ...grid.ID,
) ([]*record.Row, error) {
	u, _ := ctx.Value(userRowsKey{}).(*userRows)
	if u == nil || !slices.Contains(u.tables, t) {
		return GetMany(ctx, s, t, Keys(users)...)
	}
	rows, at := make([]*record.Row, len(users)), slices.Index(u.tables, t)
	for i, user := range users {
		if u.rows[user] == nil {
			if _, err := ReadUsers(ctx, s, record.Read{Keys: Keys(users)}); err != nil {
				return nil, err
			}
		}
		rows[i] = u.rows[user][at]
	}
	return rows, nil
}

// ReadUsers runs a lookup or scan of a table whose key ends with a user ID, together with the reads
// that WithUserRows asks for. A lookup without a table makes only those.
func ReadUsers(ctx context.Context, s record.Store, r record.Read) (page record.Page, err error) {
	u, _ := ctx.Value(userRowsKey{}).(*userRows)
	if u == nil {
		u = new(userRows)
	}
	var users [][]record.Value
	for _, key := range r.Keys {
		users = append(users, key[len(key)-1:])
	}
	reads, found := []record.Read{r}, make([][]*record.Row, len(u.tables))
	for _, t := range u.tables {
		if r.Keys != nil {
			reads = append(reads, record.Read{Table: t, Keys: users})
		} else {
			reads[0].Joins = append(reads[0].Joins,
				record.Join{Table: t, Columns: []int{len(r.Table.Key) - 1}})
		}
	}
	err = s.View(ctx, func(v record.Reader) (err error) {
		record.Preload(v, reads...)
		if r.Keys == nil {
			page, err = v.Scan(r.Table, r.Range)
			users = make([][]record.Value, len(page.Rows))
			for i, row := range page.Rows {
				users[i] = row.Key[len(row.Key)-1:]
			}
		} else if r.Table != nil {
			page.Rows, err = v.GetMany(r.Table, r.Keys...)
		}
		for i := 0; err == nil && i < len(found); i++ {
			found[i], err = v.GetMany(u.tables[i], users...)
		}
		return err
	})
	if err != nil || len(found) == 0 {
		return page, err
	}
	if u.rows == nil {
		u.rows = make(map[grid.ID][]*record.Row, len(users))
	}
	rows := make([]*record.Row, 0, len(users)*len(found))
	for i, key := range users {
		for _, ofTable := range found {
			rows = append(rows, ofTable[i])
		}
		u.rows[key[0].UUID()], rows = rows, rows[len(rows):]
	}
	return page, nil
}
