package query

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"strings"
)

// This file gives the values of documents a total order, for indexes that keep them sorted.

// Kind is the type of a Value. Values sort by kind first.
type Kind uint8

// The kinds of values, in sort order.
const (
	Number  Kind = iota
	Time         // a string that is a valid date or time
	Text         // any other string
	Missing      // the document does not have the field
)

// Value is one value of a document's field.
type Value struct {
	Kind   Kind
	Number float64 // the number, or the time in Unix microseconds
	Text   string  // the original string, if Kind is Text or Time
}

// TextValue returns the Value of a string, whose kind is Time or Text.
func TextValue(text string) Value {
	if micros, is := parseTime(text); is {
		return Value{Time, micros, text}
	}
	return Value{Kind: Text, Text: text}
}

// Compare orders values by kind, then by number, and then by text.
func (v Value) Compare(w Value) int {
	if c := cmp.Or(cmp.Compare(v.Kind, w.Kind), cmp.Compare(v.Number, w.Number)); c != 0 {
		return c
	}
	return strings.Compare(v.Text, w.Text)
}

// AppendSortable appends an encoding of v whose bytes sort as Compare does.
func (v Value) AppendSortable(b []byte) []byte {
	const sign = 1 << 63
	number := math.Float64bits(v.Number) | sign // this also makes -0 equal to 0
	if v.Number < 0 {
		number = ^number
	}
	b = append(b, byte(v.Kind))
	b = binary.BigEndian.AppendUint64(b, number)
	return append(b, v.Text...)
}

func (s sort) kind() Kind { return [...]Kind{isNumber: Number, isTime: Time, isText: Text}[s] }

func (v *value) exported() Value { return Value{v.sort.kind(), v.number, v.text} }

// Len returns the number of values in the document. Each array element counts, and a boolean counts
// twice because it has two spellings.
func (d Document) Len() int { return len(d.values) }

// Name returns the field name of the document's i-th value. Values are sorted by field name.
func (d Document) Name(i int) string { return d.values[i].name }

// Value returns the document's i-th value.
func (d Document) Value(i int) Value { return d.values[i].exported() }

// InArray reports whether the field of the document's i-th value has other values too.
func (d Document) InArray(i int) bool {
	return i > 0 && d.Name(i-1) == d.Name(i) || i+1 < d.Len() && d.Name(i+1) == d.Name(i)
}

// First returns the first value of the named field, by which documents are sorted.
func (d Document) First(name string) Value {
	if v := d.first(name); v != nil {
		return v.exported()
	}
	return Value{Kind: Missing}
}

// Builder extends documents with more values, reusing one buffer. Its Document is valid until the
// next call of Reset or Add.
type Builder struct{ Document Document }

// Reset makes b.Document a copy of d.
func (b *Builder) Reset(d Document) {
	b.Document = Document{append(b.Document.values[:0], d.values...), d.bytes}
}

// Add adds a field that b.Document does not have yet. The value must not be Missing.
func (b *Builder) Add(name string, v Value) {
	d := &b.Document
	sorts := [...]sort{Number: isNumber, Time: isTime, Text: isText}
	added := value{name, v.Text, v.Number, sorts[v.Kind]}
	at, _ := slices.BinarySearchFunc(d.values, added, byName)
	d.values, d.bytes = slices.Insert(d.values, at, added), d.bytes+len(v.Text)
}
