package index

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/internal/query"
)

// section is the first component of a posting's sort key. Each built-in field, such as user_id, has
// its own section. All JSON fields share the sections firstValues and arrayValues.
type section uint8

const (
	collectionField section = iota
	keyField
	ownerField
	versionField
	readField
	writeField
	createdField
	updatedField

	// firstValues holds the first value of each JSON field, by which objects are sorted.
	firstValues
	// arrayValues holds all values of each JSON field that has several. They are kept apart because
	// different elements of an array can satisfy different terms of a query.
	arrayValues
)

// builtIn holds the names of the fields that every object has, indexed by section.
var builtIn = [firstValues]string{
	"collection", "key", "user_id", "version", "read", "write", "create_time", "update_time"}

// field identifies the postings of one field within one section.
type field struct {
	section section
	name    string // empty for a built-in field
}

// fieldNamed resolves a field name from a query. For a JSON array, the result covers only the first
// element, which is the one used for sorting.
func fieldNamed(name string) field {
	if i := slices.Index(builtIn[:], name); i >= 0 {
		return field{section: section(i)}
	}
	return field{firstValues, name}
}

func (f field) compare(g field) int {
	if f.section != g.section {
		return cmp.Compare(f.section, g.section)
	}
	return strings.Compare(f.name, g.name)
}

// first returns the object's first value of a field. To save memory, the values of built-in fields
// are computed on demand.
func (e *entry) first(f field) query.Value {
	switch f.section {
	case collectionField:
		return query.TextValue(e.Collection)
	case keyField:
		return query.TextValue(e.Key)
	case ownerField:
		return query.TextValue(e.Owner.String())
	case versionField:
		return query.TextValue(e.Version)
	case readField:
		return query.Value{Number: float64(e.Read.Number())}
	case writeField:
		return query.Value{Number: float64(e.Write.Number())}
	case createdField:
		return timeValue(e.Created)
	case updatedField:
		return timeValue(e.Updated)
	}
	return e.document.First(f.name)
}

func timeValue(micros int64) query.Value {
	return query.Value{Kind: query.Time, Number: float64(micros),
		Text: time.UnixMicro(micros).UTC().Format(time.RFC3339Nano)}
}

// posting refers to one field value of one indexed object.
type posting struct {
	of      *entry
	at      int32 // the value's position in of.document; 0 for a built-in field
	section section
}

// eachPosting calls f with each posting that the index needs for the object.
func (e *entry) eachPosting(f func(posting)) {
	for s := range firstValues {
		f(posting{of: e, section: s})
	}
	d := e.document
	for i := range d.Len() {
		if i == 0 || d.Name(i-1) != d.Name(i) {
			f(posting{e, int32(i), firstValues})
		}
		if d.InArray(i) {
			f(posting{e, int32(i), arrayValues})
		}
	}
}

func (p posting) field() field {
	if p.section < firstValues {
		return field{section: p.section}
	}
	return field{p.section, p.of.document.Name(int(p.at))}
}

func (p posting) value() query.Value {
	if p.section < firstValues {
		return p.of.first(p.field())
	}
	return p.of.document.Value(int(p.at))
}

// compare orders postings by field, then by value, and then by the age of their objects.
func (p posting) compare(q posting) int {
	c := p.field().compare(q.field())
	if c != 0 {
		return c
	}
	switch p.section { // compare ids and times directly, which gives the same order as their text
	case collectionField, updatedField:
	case ownerField:
		c = bytes.Compare(p.of.Owner[:], q.of.Owner[:])
	case createdField:
		c = cmp.Compare(p.of.Created, q.of.Created)
	default:
		c = p.value().Compare(q.value())
	}
	if c != 0 {
		return c
	}
	return cmp.Or(byAge(p.of, q.of), cmp.Compare(p.at, q.at))
}
