package directory

import (
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"
	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/query"
)

// index finds a slot's entries by their values. It numbers the entries as rows, and keeps the set
// of rows for each term, which is a field with one value. It is derived from the entries, and row
// numbers differ between replicas.
type index struct {
	entries []*entry // by row; nil if the row is free
	free    []int
	terms   btree.Map[string, *rowSet]
}

// section is the first byte of a term.
type section byte

const (
	kinds section = iota // match or party
	openness
	authority
	sizes
	labelHashes
	// A label's arrays are apart from its single values, because different elements can satisfy
	// different conditions.
	singleValues
	arrayValues
)

// field is something that a search can ask about.
type field struct {
	section section
	name    string // set for a field of the label
}

// term returns the field's term for a value. A field's terms sort by value.
func (f field) term(v query.Value) string {
	var buffer [128]byte
	b := append(buffer[:0], byte(f.section))
	b = binary.AppendUvarint(b, uint64(len(f.name)))
	b = append(b, f.name...)
	return string(v.AppendSortable(b))
}

func numberValue(n int) query.Value { return query.Value{Number: float64(n)} }

func boolValue(b bool) query.Value {
	if b {
		return numberValue(1)
	}
	return numberValue(0)
}

func hashValue(label string) query.Value {
	return query.Value{Number: float64(xxhash.Sum64String(label))}
}

// settingTerms returns the terms that do not depend on the entry's label. They are in the order of
// their sections, because update needs sorted terms.
func (e *entry) settingTerms() []string {
	return []string{
		field{section: kinds}.term(numberValue(int(e.kind()))),
		field{section: openness}.term(boolValue(e.Open)),
		field{section: authority}.term(boolValue(e.Rate > 0)),
		field{section: sizes}.term(numberValue(e.Size)),
	}
}

// labelTerms returns the sorted and distinct terms of the entry's label.
func (e *entry) labelTerms() []string {
	terms := make([]string, 0, 1+e.document.Len())
	terms = append(terms, field{section: labelHashes}.term(hashValue(e.Label)))
	for i := range e.document.Len() {
		f := field{singleValues, e.document.Name(i)}
		if e.document.InArray(i) {
			f.section = arrayValues
		}
		terms = append(terms, f.term(e.document.Value(i)))
	}
	slices.Sort(terms)
	return slices.Compact(terms)
}

func (e *entry) kind() grid.StreamKind { return grid.StreamKind(e.key[0]) }

// add gives a new entry a row.
func (x *index) add(e *entry) {
	if last := len(x.free) - 1; last >= 0 {
		e.row = x.free[last]
		x.free = x.free[:last]
	} else {
		e.row = len(x.entries)
		x.entries = append(x.entries, nil)
	}
	x.entries[e.row] = e
	x.update(e.row, nil, e.settingTerms())
	x.update(e.row, nil, e.labelTerms())
}

// replace gives an entry the row of its previous version.
func (x *index) replace(old, e *entry) {
	e.row = old.row
	x.entries[e.row] = e
	x.update(e.row, old.settingTerms(), e.settingTerms())
	if e.Label != old.Label {
		x.update(e.row, old.labelTerms(), e.labelTerms())
	}
}

func (x *index) remove(e *entry) {
	x.update(e.row, e.settingTerms(), nil)
	x.update(e.row, e.labelTerms(), nil)
	x.entries[e.row] = nil
	x.free = append(x.free, e.row)
	if len(x.free) == len(x.entries) {
		*x = index{}
	}
}

// update moves a row from one sorted list of terms to another.
func (x *index) update(row int, before, after []string) {
	for _, term := range before {
		if _, stays := slices.BinarySearch(after, term); !stays {
			x.unlink(term, row)
		}
	}
	for _, term := range after {
		if _, stays := slices.BinarySearch(before, term); !stays {
			x.link(term, row)
		}
	}
}

func (x *index) link(term string, row int) {
	rows, found := x.terms.Get(term)
	if !found {
		rows = new(rowSet)
		x.terms.Set(term, rows)
	}
	rows.add(row)
}

func (x *index) unlink(term string, row int) {
	rows, _ := x.terms.Get(term)
	rows.remove(row)
	if len(rows.words) == 0 {
		x.terms.Delete(term)
	}
}

// lookUp calls visit with the rows of each of a field's values in an interval, until it returns
// false.
func (x *index) lookUp(f field, in query.Interval, visit func(*rowSet) bool) {
	end := f.term(in.To)
	x.terms.Ascend(f.term(in.From), func(term string, rows *rowSet) bool {
		return term < end && visit(rows)
	})
}
