package packed

import (
	"slices"
	"sort"
	"strings"

	"github.com/thronggrid/throng/grid/core/invariant"
)

// Table is a sorted set of rows. The zero value is an empty table. Its methods do not retain their
// arguments.
type Table struct {
	pages  []page
	bytes  int64
	count  int32
	shared bool // a clone may be reading the list of pages
}

// Len returns the number of rows.
func (t *Table) Len() int { return int(t.count) }

// Bytes returns the total length of the rows.
func (t *Table) Bytes() int64 { return t.bytes }

// Memory returns the approximate size of the table in memory, including free space.
func (t *Table) Memory() int64 { return (t.bytes + int64(t.count)*int64(cost(0))) * 5 / 4 }

// Clone returns a copy in O(1).
func (t *Table) Clone() Table {
	t.shared = true
	return *t
}

// seek returns the page, the index and the bytes of the first row that is >= key. If there is no
// such row, it returns the end of the last page and "".
func (t *Table) seek(key string) (at, i int, row string) {
	if len(t.pages) == 0 {
		return 0, 0, ""
	}
	prefix := prefixOf(key)
	at = sort.Search(len(t.pages)-1, func(at int) bool {
		next := &t.pages[at+1]
		return next.prefix > prefix || next.prefix == prefix && next.row(0) >= key
	})
	p := &t.pages[at]
	i = sort.Search(int(p.rows), func(i int) bool { return p.row(i) >= key })
	switch {
	case i < int(p.rows):
		return at, i, p.row(i)
	case at+1 < len(t.pages):
		return at + 1, 0, t.pages[at+1].row(0)
	}
	return at, i, ""
}

// Seek returns the first row that is >= key, or "" if there is none.
func (t *Table) Seek(key string) string {
	_, _, row := t.seek(key)
	return row
}

// Get returns the value of a key.
func (t *Table) Get(key string) (value string, found bool) {
	if value, found = strings.CutPrefix(t.Seek(key), key); !found {
		return "", false
	}
	return value, true
}

// Ascend calls f with the rows that are >= from, in order, until f returns false. f must not modify
// the table.
func (t *Table) Ascend(from string, f func(row string) bool) {
	for at, i, _ := t.seek(from); at < len(t.pages); at, i = at+1, 0 {
		for p := &t.pages[at]; i < int(p.rows); i++ {
			if !f(p.row(i)) {
				return
			}
		}
	}
}

// Set stores a value under a non-empty key, and returns the row that it replaces, or "".
func (t *Table) Set(key, value string) (old string) {
	at, i, old := t.seek(key)
	if strings.HasPrefix(old, key) {
		t.drop(at, i)
	} else {
		old = ""
	}
	t.count++
	t.bytes += int64(len(key) + len(value))
	if t.own(); len(t.pages) == 0 {
		t.pages = make([]page, 1)
	}
	if p := &t.pages[at]; p.fits(len(key) + len(value)) {
		p.insert(i, key, value)
	} else {
		var room [pageBytes / 16]string
		t.replace(at, at+1, slices.Insert(p.appendRows(room[:0]), i, key+value))
	}
	return old
}

// Overwrite is like Set, but reuses the old value's bytes if it can. This suits counters. It
// invalidates the strings that were returned for the row.
func (t *Table) Overwrite(key, value string) {
	at, i, old := t.seek(key)
	if len(old) != len(key)+len(value) || old[:len(key)] != key || t.shared || t.pages[at].shared {
		t.Set(key, value)
		return
	}
	p := &t.pages[at]
	copy(p.rowBytes(i)[len(key):], value)
	p.prefix = prefixOf(p.row(0))
}

// Delete removes a non-empty key, and returns its row, or "" if it had none.
func (t *Table) Delete(key string) (old string) {
	at, i, old := t.seek(key)
	if !strings.HasPrefix(old, key) {
		return ""
	}
	t.drop(at, i)
	if p := &t.pages[at]; p.rows == 0 || int(p.live)+spareBytes < cap(p.b)/2 {
		t.shrink(at)
	}
	return old
}

// Append adds a row that sorts after all others. It is faster than Set, and leaves no free space
// except in the last page. Call Trim after the last row.
func (t *Table) Append(key, value string) {
	if invariant.Enabled && t.Seek(key+value) != "" {
		panic("packed: Append of a row that does not sort last")
	}
	length := len(key) + len(value)
	if t.own(); len(t.pages) == 0 || !t.pages[len(t.pages)-1].fits(length) {
		t.pages = append(t.pages, newPage(max(pageBytes, cost(length))))
	}
	p := &t.pages[len(t.pages)-1]
	p.insert(int(p.rows), key, value)
	t.count++
	t.bytes += int64(length)
}

// Trim releases the space that Append has reserved.
func (t *Table) Trim() {
	if t.own(); len(t.pages) > 0 {
		t.shrink(len(t.pages) - 1)
	}
}

// own copies the list of pages if a clone shares it.
func (t *Table) own() {
	if t.shared {
		t.pages, t.shared = slices.Clone(t.pages), false
		for at := range t.pages {
			t.pages[at].shared = true
		}
	}
}

// drop removes row i of a page, even if that leaves the page empty.
func (t *Table) drop(at, i int) {
	t.own()
	p := &t.pages[at]
	if p.shared {
		p.b, p.shared = slices.Clip(slices.Clone(p.b[:cap(p.b)]))[:len(p.b)], false
	}
	t.count--
	t.bytes -= int64(len(p.row(i)))
	p.remove(i)
}

// shrink rebuilds a page, and merges it with its neighbours if they fit.
func (t *Table) shrink(at int) {
	from, to, size := at, at+1, t.pages[at].live
	if from > 0 && size+t.pages[from-1].live <= pageBytes {
		from--
		size += t.pages[from].live
	}
	if to < len(t.pages) && size+t.pages[to].live <= pageBytes {
		to++
	}
	rows := make([]string, 0, pageBytes/16)
	for at := from; at < to; at++ {
		rows = t.pages[at].appendRows(rows)
	}
	t.replace(from, to, rows)
}

// replace swaps the pages from one index up to but excluding another for new ones with these rows.
func (t *Table) replace(from, to int, rows []string) {
	var room [3]page
	t.pages = slices.Replace(t.pages, from, to, appendPages(room[:0], rows)...)
	if len(t.pages) < cap(t.pages)/4 {
		t.pages = append([]page(nil), t.pages...)
	}
}
