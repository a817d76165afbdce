package record

import (
	"cmp"
	"fmt"
	"slices"
)

// Table is a table's schema. Stores identify it by pointer, so declare it once and do not modify it
// after opening a store.
type Table struct {
	Name    string   // a to z, 0 to 9 and _, beginning with a letter
	Key     []Column // primary key; at least one column
	Columns []Column // non-key columns
	Indexes []Index

	// Owners lists the sets of key columns that name a row's owners; the default is the first
	// key column. Write transactions wait for each other only if they have a common Owner. An empty
	// list suits a table that they write but never read.
	Owners [][]string
	// Bulk marks a table without owners, which only background work writes. The embedded store
	// indexes such a table differently, so the flag cannot be cleared in a later release.
	Bulk bool

	// Versions lists the additions since the table's first release, in order.
	Versions []Version
}

// Column is a typed column. Its name follows the rules for Table.Name, and "doc" is reserved.
type Column struct {
	Name string
	Type Type
}

// Index is a secondary index over key or non-key columns.
type Index struct {
	Name    string // unique in its table
	Columns []string
}

// documentName is the name of the SQL column that holds Row.Doc.
const documentName = "doc"

// Check validates the table's schema.
func (t *Table) Check() error {
	if err := t.check(); err != nil {
		return fmt.Errorf("the table %q: %w", t.Name, err)
	}
	return nil
}

func (t *Table) check() error {
	if err := checkName(t.Name); err != nil {
		return err
	}
	if n := len(t.Key) + len(t.Columns); len(t.Key) == 0 || n > ColumnsMax {
		return fmt.Errorf("%d key columns of %d in all: at least 1, and %d in all",
			len(t.Key), n, ColumnsMax)
	}
	seen := map[string]bool{documentName: true}
	for _, c := range slices.Concat(t.Key, t.Columns) {
		if err := checkName(c.Name); err != nil {
			return err
		}
		if c.Type < TypeBytes || c.Type > TypeUUID {
			return fmt.Errorf("the column %q has the unknown type %d", c.Name, uint8(c.Type))
		}
		if seen[c.Name] {
			return fmt.Errorf("the name %q is taken, choose another for the column", c.Name)
		}
		seen[c.Name] = true
	}
	if err := cmp.Or(t.checkIndexes(), t.checkOwners()); err != nil {
		return err
	}
	return t.checkVersions()
}

func (t *Table) checkIndexes() error {
	if len(t.Indexes) > IndexesMax {
		return fmt.Errorf("%d indexes: at most %d", len(t.Indexes), IndexesMax)
	}
	seen := map[string]bool{}
	for _, x := range t.Indexes {
		if err := checkName(x.Name); err != nil {
			return err
		}
		if seen[x.Name] || len(x.Columns) == 0 {
			return fmt.Errorf("the index %q is there twice or has no columns", x.Name)
		}
		seen[x.Name] = true
		for i, name := range x.Columns {
			if _, ok := t.column(name); !ok || slices.Contains(x.Columns[:i], name) {
				return fmt.Errorf("the index %q names the column %q, which is not there or twice",
					x.Name, name)
			}
		}
	}
	return nil
}

func checkName(name string) error {
	if len(name) == 0 || len(name) > NameBytesMax {
		return fmt.Errorf("the name %q has %d bytes: 1 to %d", name, len(name), NameBytesMax)
	}
	for i, c := range []byte(name) {
		letter := c >= 'a' && c <= 'z'
		if !letter && (i == 0 || c != '_' && (c < '0' || c > '9')) {
			return fmt.Errorf("the name %q: use a to z, 0 to 9 and _, a letter first", name)
		}
	}
	return nil
}

// column returns the position of the named column, counting key columns first.
func (t *Table) column(name string) (at int, ok bool) {
	named := func(c Column) bool { return c.Name == name }
	if i := slices.IndexFunc(t.Key, named); i >= 0 {
		return i, true
	}
	i := slices.IndexFunc(t.Columns, named)
	return len(t.Key) + i, i >= 0
}

func (t *Table) columnAt(at int) Column {
	if at < len(t.Key) {
		return t.Key[at]
	}
	return t.Columns[at-len(t.Key)]
}

// ByKey is the index number that selects primary key order.
const ByKey = -1

// index returns the position of the named index in t.Indexes, or ByKey if the name is empty.
func (t *Table) index(name string) (at int, ok bool) {
	if name == "" {
		return ByKey, true
	}
	at = slices.IndexFunc(t.Indexes, func(x Index) bool { return x.Name == name })
	return at, at >= 0
}

// Position returns the columns by which an index sorts rows: the indexed columns followed by the
// primary key. For ByKey it returns only the primary key.
func (t *Table) Position(index int) []Column {
	if index == ByKey {
		return t.Key
	}
	names := t.Indexes[index].Columns
	out := make([]Column, 0, len(names)+len(t.Key))
	for _, name := range names {
		at, _ := t.column(name)
		out = append(out, t.columnAt(at))
	}
	return append(out, t.Key...)
}
