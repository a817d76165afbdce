package record

import (
	"cmp"
	"context"
	"iter"
)

// pageRows is the default page size of Rows and DeleteRange.
const pageRows = 256

// Rows yields a range page by page, each from its own view. It ends after an error.
func Rows(ctx context.Context, s Store, t *Table, r Range) iter.Seq2[*Row, error] {
	r.Limit = cmp.Or(r.Limit, pageRows)
	return func(yield func(*Row, error) bool) {
		for {
			var page Page
			err := s.View(ctx, func(from Reader) (err error) {
				page, err = from.Scan(t, r)
				return err
			})
			if err != nil {
				yield(nil, err)
				return
			}
			for _, row := range page.Rows {
				if !yield(row, nil) {
					return
				}
			}
			if page.Next == nil {
				return
			}
			r.After = page.Next
		}
	}
}

// DeleteRange deletes a range page by page, each in its own transaction.
func DeleteRange(ctx context.Context, s Store, t *Table, r Range) error {
	r.Limit = cmp.Or(r.Limit, pageRows)
	r.Loose = true
	for {
		var next []byte
		err := s.Update(ctx, func(tx Tx) error {
			page, err := tx.Scan(t, r)
			next = page.Next
			for i := 0; i < len(page.Rows) && err == nil; i++ {
				err = tx.Delete(t, page.Rows[i].Key...)
			}
			return err
		})
		if err != nil || next == nil {
			return err
		}
		r.After = next
	}
}
