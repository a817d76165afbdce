package query

import (
	"iter"
	"math"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// This file helps indexes to find the documents that may match a query, without testing them all.

// Of builds a document from values of the types that encoding/json produces.
func Of(values map[string]any) Document {
	var d Document
	for name, v := range values {
		d.add(name, v)
	}
	slices.SortStableFunc(d.values, byName)
	d.values = slices.Clone(d.values) // drop spare capacity; documents are long-lived
	return d
}

// Bytes returns about how much memory the document takes.
func (d Document) Bytes() int {
	n := d.bytes
	for i := range d.values {
		n += 56 + len(d.values[i].name)
	}
	return n
}

// Keys yields a hash of each name and value pair. It may yield duplicates.
func (d Document) Keys() iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		for i := range d.values {
			v := &d.values[i]
			if !yield(keyOf(v.name, v.text, v.number, v.sort)) {
				return
			}
		}
	}
}

// Keys returns the hashes of the name and value pairs that the query requires. A document can match
// only if its Document.Keys include all of them.
func (q *Query) Keys() (keys []uint64) {
	for i := range q.terms {
		if t := &q.terms[i]; q.isKey(t) {
			keys = slices.Grow(keys, len(q.terms)-i)
			keys = append(keys, keyOf(t.name, t.text, t.number, t.sort))
		}
	}
	return keys
}

func (q *Query) isKey(t *term) bool { return t.test == equal && t.name != "" && q.demands(t) }

// keyOf hashes a field's name and value. The number 4 and the string "4" get the same hash, because
// the term name:4 matches both.
func keyOf(name, text string, number float64, s sort) uint64 {
	key := xxhash.Sum64String(name) * 0x9E3779B97F4A7C15
	if s != isNumber {
		var is bool
		if number, is = numberOf(text); !is {
			return key + xxhash.Sum64String(text)
		}
	}
	if number == 0 { // treat -0 as 0
		return key
	}
	return key + math.Float64bits(number)
}

func (d *Document) first(name string) *value {
	if all := d.named(name); len(all) > 0 && all[0].name == name {
		return &all[0]
	}
	return nil
}
