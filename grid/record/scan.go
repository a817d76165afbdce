package record

import (
	"bytes"

	"github.com/thronggrid/throng/grid/fault"
)

// Range selects the rows and order of a scan.
type Range struct {
	Index    string  // index to scan; "" scans by key
	Prefix   []Value // required values of the leading columns
	From, To []Value // inclusive bounds for the columns after Prefix
	After    []byte  // Page.Next from the previous page of this range
	Backward bool    // scan in descending order
	Limit    int     // page size, 1 to RowsMax
	// Loose lets a write transaction miss rows that others add to the range meanwhile, and get a
	// short page, so it cannot prove that a row is absent. Without it, a scan whose prefix names no
	// Owner may hold up all other writes.
	Loose bool
}

// Page is one page of a scan. It is shorter than the limit if it would exceed PageBytesMax.
type Page struct {
	Rows []*Row
	// Next is an opaque cursor for the next page, or nil on the last page. It is safe to exchange
	// with clients.
	Next []byte
}

// Bounds is a Range in encoded form. It selects the rows whose encoded sort key (see
// Table.AppendPosition) is at least Low and less than High.
type Bounds struct {
	Index int    // index into Table.Indexes, or ByKey
	Low   []byte // inclusive lower bound; nil if unbounded
	High  []byte // exclusive upper bound; nil if unbounded
}

// Bounds validates the range against a table and converts it to encoded lower and upper bounds.
func (r *Range) Bounds(t *Table) (b Bounds, err error) {
	at, ok := t.index(r.Index)
	if !ok {
		return b, fault.New(fault.Internal, "the table %s has no index %s", t.Name, r.Index)
	}
	if r.Limit < 1 || r.Limit > RowsMax {
		return b, fault.New(fault.Internal, "a scan of the table %s for %d rows: 1 to %d",
			t.Name, r.Limit, RowsMax)
	}
	columns := t.Position(at)
	n := len(r.Prefix)
	if n+max(len(r.From), len(r.To)) > len(columns) {
		return b, fault.New(fault.Internal, "a scan of the table %s by %d columns, it has %d",
			t.Name, n+max(len(r.From), len(r.To)), len(columns))
	}
	for i, part := range [...][]Value{r.Prefix, r.From, r.To} {
		of := columns
		if i > 0 {
			of = columns[n:]
		}
		if err := t.checkValues(of, part); err != nil {
			return b, err
		}
	}
	b.Index = at
	b.Low = AppendTuple(AppendTuple(nil, r.Prefix...), r.From...)
	b.High = Successor(AppendTuple(AppendTuple(nil, r.Prefix...), r.To...))
	return b, r.resume(&b, columns)
}

// resume narrows the scan bounds b to the rows after the pagination cursor. It never widens b, so a
// cursor from another range cannot expose rows outside this range.
func (r *Range) resume(b *Bounds, columns []Column) error {
	if len(r.After) == 0 {
		return nil
	}
	_, rest, err := DecodeTuple(r.After, columns, nil)
	if err != nil || len(rest) != 0 {
		return fault.New(fault.InvalidArgument,
			"invalid cursor: pass the cursor from the previous page unchanged")
	}
	if r.Backward {
		if b.High == nil || bytes.Compare(r.After, b.High) < 0 {
			b.High = r.After
		}
	} else if behind := append(bytes.Clone(r.After), 0); bytes.Compare(behind, b.Low) > 0 {
		b.Low = behind
	}
	return nil
}

// Empty reports whether the bounds exclude every row.
func (b *Bounds) Empty() bool { return b.High != nil && bytes.Compare(b.Low, b.High) >= 0 }

// Contains reports whether the bounds include an encoded sort key.
func (b *Bounds) Contains(position []byte) bool {
	return bytes.Compare(position, b.Low) >= 0 &&
		(b.High == nil || bytes.Compare(position, b.High) < 0)
}

// AppendPosition appends a row's encoded sort key for an index: the indexed columns followed by the
// primary key. If the index is ByKey, it appends only the primary key.
func (t *Table) AppendPosition(b []byte, index int, r *Row) []byte {
	if index != ByKey {
		for _, name := range t.Indexes[index].Columns {
			at, _ := t.column(name)
			b = appendValue(b, r.at(at))
		}
	}
	return AppendTuple(b, r.Key...)
}

// Successor returns the smallest byte string that sorts after every string with the given prefix,
// or nil if there is none. It may modify its argument.
func Successor(prefix []byte) []byte {
	for i := len(prefix) - 1; i >= 0; i-- {
		if prefix[i] != 0xff {
			prefix[i]++
			return prefix[:i+1]
		}
	}
	return nil
}
