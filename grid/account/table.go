package account

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid/pack"
)

// table is a sorted map that stores each key and value as one concatenated row. No key may be a
// prefix of another, and no value may start with afterAll. Rows are packed into pages to reduce the
// number of objects that the garbage collector scans.
type table struct {
	// pages holds the table's rows, packed several to a string. Each string begins with its first
	// row, so sorting the strings also sorts the rows.
	pages btree.Set[string]
	count int
	bytes int64 // total size of all rows
	runs  runs
}

// afterAll sorts after every stored value, so key+afterAll is an upper bound for that key's row.
const afterAll = "\xff\xff\xff\xff\xff\xff\xff\xff\xff"

// pageOf returns the page in which key belongs, or "" if key sorts before the first page.
func (t *table) pageOf(key string) (p page) {
	t.pages.Descend(key+afterAll, func(text string) bool {
		p = page(text)
		return false
	})
	return p
}

// get returns the value of a key.
func (t *table) get(key string) (value string, found bool) {
	p := t.pageOf(key)
	if i := p.find(key); i < p.rows() && strings.HasPrefix(p.row(i), key) {
		return p.row(i)[len(key):], true
	}
	return "", false
}

// set stores value under key. An empty value deletes the key.
func (t *table) set(key, value string) {
	t.runs.changed(key, value != "")
	p := t.pageOf(key)
	if p == "" {
		first, _ := t.pages.Min()
		p = page(first)
	}
	var room [2 * pageBytes / 32]string
	rows, i := p.appendTo(room[:0]), p.find(key)
	if i < len(rows) && strings.HasPrefix(rows[i], key) {
		t.bytes -= int64(len(rows[i]))
		t.count--
		rows = slices.Delete(rows, i, i+1)
	}
	if value != "" {
		t.bytes += int64(len(key) + len(value))
		t.count++
		rows = slices.Insert(rows, i, key+value)
	}
	if p != "" {
		t.pages.Delete(string(p))
	}
	half := len(rows)
	if len(p)+len(key)+len(value) > pageBytes {
		half /= 2
	}
	t.add(rows[:half])
	t.add(rows[half:])
}

// add inserts sorted rows as a new page. Their key range must not overlap any existing page.
func (t *table) add(rows []string) {
	if len(rows) > 0 {
		t.pages.Insert(string(newPage(rows)))
	}
}

// all passes every row to the callback in key order, until the callback returns false.
func (t *table) all(each func(row string) bool) {
	t.pages.Scan(func(text string) bool {
		p, on := page(text), true
		for i := 0; i < p.rows() && on; i++ {
			on = each(p.row(i))
		}
		return on
	})
}

// from passes the rows that are >= key to the callback in order, until the callback returns false.
func (t *table) from(key string, each func(row string) bool) {
	t.pages.Ascend(string(t.pageOf(key)), func(text string) bool {
		p, on := page(text), true
		for i := p.find(key); i < p.rows() && on; i++ {
			on = each(p.row(i))
		}
		return on
	})
}

func (t *table) clone() table { return table{*t.pages.Copy(), t.count, t.bytes, t.runs.clone()} }

func (t *table) encode(e *pack.Encoder) {
	t.runs.each(func(v pack.Version, from, to string) {
		e.Section(v, func() {
			write := func(row string) bool {
				if to != "" && row >= to {
					return false
				}
				e.End(pack.AppendBytes(e.Begin(), []byte(row)))
				return e.Err() == nil
			}
			if from == "" {
				t.all(write)
			} else {
				t.from(from, write)
			}
		})
	})
}

// decode reads n table rows from a snapshot. The keyOf callback returns the length of a row's key,
// or 0 if the row is invalid.
func (t *table) decode(d *pack.Decoder, n uint64, keyOf func(row string) int) error {
	last, size := "", 0
	var rows []string
	for range n {
		in := d.Next()
		row := string(in.Bytes())
		if err := in.Err(); err != nil {
			return err
		}
		key := keyOf(row)
		if key == 0 || row <= last || strings.HasPrefix(last, row[:key]) {
			return fmt.Errorf("row %q is invalid or out of order", row)
		}
		if size += len(row); size > pageBytes {
			t.add(rows)
			rows, size = rows[:0], len(row)
		}
		if startsRun(row[:key]) {
			t.runs.begin(row[:key])
		}
		rows = append(rows, row)
		t.count++
		t.bytes += int64(len(row))
		last = row
	}
	t.add(rows)
	return nil
}
