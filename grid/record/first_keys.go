package record

import "slices"

// FirstKeysMax limits the keys that one call of FirstKeys returns.
const FirstKeysMax = 10_000

// A FirstKeysReader is a Reader that can answer FirstKeys with one query.
type FirstKeysReader interface {
	FirstKeys(t *Table, after []byte, rowsMax int) ([][]Value, error)
}

// FirstKeys groups a table's rows by its first key column, which must have TypeBytes. It returns
// the first key of each of the next groups after a value, in order. It reads at most rowsMax rows,
// so only an empty result marks the end. Use it in a View.
func FirstKeys(r Reader, t *Table, after []byte, rowsMax int) (keys [][]Value, _ error) {
	if r, ok := r.(FirstKeysReader); ok {
		return r.FirstKeys(t, after, rowsMax)
	}
	for len(keys) < min(rowsMax, FirstKeysMax) {
		next := append(slices.Clip(after), 0) // the next possible value
		page, err := r.Scan(t, Range{From: []Value{Bytes(next)}, Limit: 1})
		if err != nil || len(page.Rows) == 0 {
			return keys, err
		}
		key := page.Rows[0].Key
		keys = append(keys, key)
		after = key[0].Bytes()
	}
	return keys, nil
}
