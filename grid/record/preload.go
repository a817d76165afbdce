package record

// Read describes a lookup or a scan for Preload.
type Read struct {
	Table *Table
	Keys  [][]Value // the keys of a lookup
	Range Range     // the page of a scan, if its Limit is set
	Joins []Join    // the rows that each row of the page refers to
}

// Join selects one row of a table for each row of a page. Its key is Prefix, followed by the values
// of the given key columns of the page's row.
type Join struct {
	Table   *Table
	Prefix  []Value
	Columns []int // indexes into Row.Key
}

// Key appends the key of the row that from refers to.
func (j *Join) Key(key []Value, from *Row) []Value {
	key = append(key, j.Prefix...)
	for _, column := range j.Columns {
		key = append(key, from.Key[column])
	}
	return key
}

// Preload announces the next reads of a View, so that a database can answer them all in one round
// trip. It never changes their results, and they report its errors. A row or page that is read
// twice afterwards may be the same memory.
//
// A View that starts with Preload and reads nothing else takes one round trip, unless its rows are
// very large. If it does read something else, its function may be run again.
func Preload(r Reader, reads ...Read) {
	if p, ok := r.(interface{ Preload(...Read) }); ok {
		p.Preload(reads...)
	}
}
