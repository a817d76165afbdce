package index

import (
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid/storage"
)

// Definition says what an index has.
type Definition struct {
	Name       string
	Collection string
	Key        string   // of its objects; "": any
	Fields     []string // the members of values that it has; objects without any are left out
	Entries    int      // how many objects at the most
	// Only has answers come from memory alone: their values have nothing but the Fields.
	Only bool
	// Filter, where set, says which objects belong into it. Each node asks, also more than once,
	// from one goroutine.
	Filter func(context.Context, *storage.Object) bool `json:"-"`
}

// Check says what is wrong with some definitions.
func Check(all ...Definition) error {
	if len(all) > IndexesMax {
		return fmt.Errorf("%d indexes: use up to %d", len(all), IndexesMax)
	}
	for i, d := range all {
		switch {
		case d.Name == "" || len(d.Name) > NameBytesMax:
			return fmt.Errorf("the name of an index has 1 to %d bytes", NameBytesMax)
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

// same says whether two are sure to have the same entries. Of filters nobody knows.
func (d *Definition) same(e *Definition) bool {
	return d.Collection == e.Collection && d.Key == e.Key && slices.Equal(d.Fields, e.Fields) &&
		d.Entries == e.Entries && d.Only == e.Only && d.Filter == nil && e.Filter == nil
}
