package storage_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/storage"
)

// fill stores objects with the keys a, b, c… for user 1. Each digit in permissions is the read permission of one
// object.
func (w *world) fill(t *testing.T, permissions, value string) {
	for i, digit := range permissions {
		o := storage.Object{Owner: grid.ID{1}, Collection: "c", Key: string(rune('a' + i)), Value: value,
			Read: storage.AccessOf(int64(digit - '0'))}
		r := &storage.WriteRequest{Objects: []storage.Object{o}}
		if _, err := do(w, &grid.Caller{Server: true}, storage.Write, r); err != nil {
			t.Fatal(err)
		}
	}
}

// pagesByPermission lists user 1's objects in order of read permission. It returns the object keys on each page.
func (w *world) pagesByPermission(t *testing.T, c *grid.Caller, limit int) (pages []string) {
	r := &storage.ListRequest{Owner: grid.ID{1}, Collection: "c", Limit: limit, ByPermission: true}
	for more := true; more; more = r.Cursor != nil {
		page, err := do(w, c, storage.List, r)
		if err != nil {
			t.Fatal(err)
		}
		keys := ""
		for _, o := range page.Objects {
			keys += o.Key
		}
		pages, r.Cursor = append(pages, keys), page.Next
	}
	return pages
}

func TestListByPermission(t *testing.T) {
	w := newWorld(t)
	w.fill(t, "210210", "{}")
	for want, c := range map[string]*grid.Caller{
		"cfbead": {Server: true}, "bead": {User: grid.ID{1}}, "ad": {User: grid.ID{2}}} {
		for limit := 1; limit <= 7; limit++ {
			if got := w.pagesByPermission(t, c, limit); strings.Join(got, "") != want || slices.Contains(got, "") {
				t.Errorf("limit %d: got %q, want %s without an empty page", limit, got, want)
			}
		}
	}
}

// scanCounter is a record.Store that tracks the most rows that one View has scanned.
type scanCounter struct {
	record.Store
	record.Reader
	rows, most int
}

func (c *scanCounter) View(ctx context.Context, f func(record.Reader) error) error {
	return c.Store.View(ctx, func(r record.Reader) error {
		c.Reader, c.rows = r, 0
		return f(c)
	})
}

func (c *scanCounter) Scan(t *record.Table, r record.Range) (record.Page, error) {
	page, err := c.Reader.Scan(t, r)
	c.rows += len(page.Rows)
	c.most = max(c.most, c.rows)
	return page, err
}

// TestLastPageByPermission lists a collection that has only private objects. The last page must not rescan the
// collection in search of public objects.
func TestLastPageByPermission(t *testing.T) {
	w := newWorld(t)
	w.fill(t, strings.Repeat("1", 24), "{}")
	const want = 3 + 1
	counter := &scanCounter{Store: w.store}
	services := grid.Services{Records: counter}
	for _, op := range storage.Feature.Ops(services) {
		w.ops[op.Kind] = &op
	}
	if got := w.pagesByPermission(t, &grid.Caller{User: grid.ID{1}}, 3); len(got) != 8 || counter.most != want {
		t.Errorf("one of the pages %q scanned %d rows, want %d", got, counter.most, want)
	}
}

func TestLargeCollectionIsListedByKey(t *testing.T) {
	w := newWorld(t)
	w.fill(t, strings.Repeat("2", 17)+"1", fmt.Sprintf(`{"v":%q}`, strings.Repeat("x", 520<<10)))
	if got := w.pagesByPermission(t, &grid.Caller{User: grid.ID{1}}, 5); strings.Join(got, "") != "abcdefghijklmnopqr" {
		t.Errorf("got %q", got)
	}
}
