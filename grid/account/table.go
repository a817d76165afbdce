package account

import (
	"fmt"
	"strings"

	"github.com/thronggrid/throng/grid/core/packed"
	"github.com/thronggrid/throng/grid/pack"
)

// table is a sorted map that stores each key and value as one concatenated row. No key may be a
// prefix of another, and no value may start with afterAll.
type table struct {
	rows packed.Table
	runs runs
}

// afterAll sorts after every stored value, so key+afterAll is an upper bound for that key's row.
const afterAll = "\xff\xff\xff\xff\xff\xff\xff\xff\xff"

// get returns the value of a key.
func (t *table) get(key string) (value string, found bool) { return t.rows.Get(key) }

// set stores value under key. An empty value deletes the key.
func (t *table) set(key, value string) {
	t.runs.changed(key, value != "")
	if value == "" {
		t.rows.Delete(key)
	} else {
		t.rows.Set(key, value)
	}
}

// all passes every row to the callback in key order, until the callback returns false.
func (t *table) all(each func(row string) bool) { t.from("", each) }

// from passes the rows that are >= key to the callback in order, until the callback returns false.
func (t *table) from(key string, each func(row string) bool) { t.rows.Ascend(key, each) }

func (t *table) clone() table { return table{t.rows.Clone(), t.runs.clone()} }

func (t *table) encode(e *pack.Encoder) {
	t.runs.each(func(v pack.Version, from, to string) {
		e.Section(v, func() {
			t.from(from, func(row string) bool {
				if to != "" && row >= to {
					return false
				}
				e.End(pack.AppendBytes(e.Begin(), []byte(row)))
				return e.Err() == nil
			})
		})
	})
}

// decode reads n table rows from a snapshot. The keyOf callback returns the length of a row's key,
// or 0 if the row is invalid. If added is not nil, it receives each valid row.
func (t *table) decode(
	d *pack.Decoder, n uint64, keyOf func(row string) int, added func(row string),
) error {
	last := ""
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
		if startsRun(row[:key]) {
			t.runs.begin(row[:key])
		}
		t.rows.Append(row[:key], row[key:])
		if added != nil {
			added(row)
		}
		last = row
	}
	t.rows.Trim()
	return nil
}
