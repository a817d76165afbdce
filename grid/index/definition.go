package index

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/storage"
)

// Definition describes a storage index.
type Definition struct {
	Name       string
	Collection string
	Key        string   // if set, only objects with this key are indexed
	Fields     []string // JSON fields to index; objects with none of them are skipped
	Entries    int      // maximum number of objects
	// Only makes queries return objects straight from the in-memory index, without reading storage.
	// The returned values then contain just the indexed fields.
	Only bool
	// Filter, if set, reports whether to index an object. It must be safe for concurrent use,
	// and may be called several times for the same object.
	Filter func(context.Context, *storage.Object) bool `json:"-"`
}

// Check validates a set of index definitions.
func Check(all ...Definition) error {
	if len(all) > IndexesMax {
		return fmt.Errorf("%d indexes: use up to %d", len(all), IndexesMax)
	}
	for i, d := range all {
		switch {
		case d.Name == "" || len(d.Name) > NameBytesMax:
			return fmt.Errorf("the name of an index must have 1 to %d bytes", NameBytesMax)
		case storage.Journal{Collection: d.Collection}.Check() != nil:
			return fmt.Errorf("the collection of the index %q must have 1 to %d characters", d.Name,
				storage.NameCharactersMax)
		case len(d.Fields) == 0 || len(d.Fields) > FieldsMax:
			return fmt.Errorf("the index %q must have 1 to %d fields", d.Name, FieldsMax)
		case d.Entries < 1:
			return fmt.Errorf("the index %q must have room for an entry at least", d.Name)
		case slices.ContainsFunc(all[:i], func(e Definition) bool { return e.Name == d.Name }):
			return fmt.Errorf("there is an index %q already", d.Name)
		}
	}
	return nil
}

// same reports whether two definitions are certain to produce the same index. It returns false if
// either has a filter, because functions cannot be compared.
func (d *Definition) same(e *Definition) bool {
	return d.Collection == e.Collection && d.Key == e.Key && slices.Equal(d.Fields, e.Fields) &&
		d.Entries == e.Entries && d.Only == e.Only && d.Filter == nil && e.Filter == nil
}

// standsIn reports whether an index has all that a query needs from its next version.
func (d *Definition) standsIn(next *Definition, q *query.Query, order []string) bool {
	if d.Only || next.Only { // the results consist of the indexed fields
		return d.Only == next.Only && slices.Equal(d.Fields, next.Fields)
	}
	for _, name := range next.Fields {
		if !slices.Contains(d.Fields, name) && uses(q, order, "value."+name) {
			return false
		}
	}
	return true
}

// uses reports whether a query tests a field, or sorts by it.
func uses(q *query.Query, order []string, field string) bool {
	return q.Reads(field) || slices.ContainsFunc(order, func(key string) bool {
		return query.Within(strings.TrimPrefix(key, "-"), field)
	})
}
