package record

import (
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// An Owner identifies the player, group or other thing that rows belong to. It is a hash of the
// values of Table.Owners, and the same in all tables. Nodes lock owners by this number, so it must
// never change.
type Owner uint64

// owners returns the table's owners, as lists of key columns.
func (t *Table) owners() [][]string {
	if t.Owners == nil {
		return [][]string{{t.Key[0].Name}}
	}
	return t.Owners
}

func (t *Table) checkOwners() error {
	for _, names := range t.owners() {
		if _, ok := ownerIn(names, t.Key, make([]Value, len(t.Key))); !ok || len(names) == 0 {
			return fmt.Errorf("the owner %q must consist of key columns", names)
		}
	}
	return nil
}

// AppendOwners appends the owners of the row with a valid key.
func (t *Table) AppendOwners(all []Owner, key []Value) []Owner {
	for _, names := range t.owners() {
		owner, _ := ownerIn(names, t.Key, key)
		all = append(all, owner)
	}
	return all
}

// RangeOwner returns an owner that all rows in a valid range have, if its prefix names one.
func (t *Table) RangeOwner(r *Range) (owner Owner, ok bool) {
	index, _ := t.index(r.Index)
	columns := t.Position(index)[:len(r.Prefix)]
	for _, names := range t.owners() {
		if owner, ok = ownerIn(names, columns, r.Prefix); ok {
			break
		}
	}
	return owner, ok
}

// ownerIn hashes the values of the named columns. It returns false if a column is missing.
func ownerIn(names []string, columns []Column, values []Value) (Owner, bool) {
	b := make([]byte, 0, 64)
	for _, name := range names {
		i := slices.IndexFunc(columns, func(c Column) bool { return c.Name == name })
		if i < 0 {
			return 0, false
		}
		b = appendValue(b, values[i])
	}
	return Owner(xxhash.Sum64(b)), true
}
