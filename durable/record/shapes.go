package record

import (
	"cmp"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// shapes is a snapshot of the storage layouts of all tables. A transaction uses the same snapshot
// from start to end.
type shapes struct {
	of map[*record.Table]*shape
	// looks maps each table's name to its definition as stored on disk. If the table has not been
	// upgraded yet, that is a read-only definition of the older schema version.
	looks map[string]*record.Table
}

// set adds or replaces a table's layout. The layouts of the table's older schema versions are kept,
// so that callers can still read with a definition that Store.Tables returned earlier.
func (all *shapes) set(s *shape) {
	all.of[s.Table], all.looks[s.Name] = s, s.Table
	if s.version < s.Latest() {
		look := s.look()
		all.of[look.Table], all.looks[s.Name] = look, look.Table
	}
}

// with returns a copy with one table's layout replaced.
func (all *shapes) with(s *shape) *shapes {
	next := &shapes{of: maps.Clone(all.of), looks: maps.Clone(all.looks)}
	next.set(s)
	return next
}

// tables returns the writable tables, sorted by name.
func (all *shapes) tables() (out []*record.Table) {
	for t, s := range all.of {
		if s.version > 0 {
			out = append(out, t)
		}
	}
	slices.SortFunc(out, byName)
	return out
}

func byName(a, b *record.Table) int { return cmp.Compare(a.Name, b.Name) }

// Tables returns the definitions of all stored tables, sorted by name, including tables not passed
// to Open. The definitions can be used for reads. A table that has not been upgraded yet is
// returned with its older, stored schema.
func (s *Store) Tables() []*record.Table {
	return slices.SortedFunc(maps.Values(s.shapes.Load().looks), byName)
}

// checkWrite returns an error if the row cannot be written. Pass nil to check a delete.
func (s *shape) checkWrite(r *record.Row) error {
	if s.version == 0 {
		return fault.New(fault.Internal, "this older version of the table %s is read-only",
			s.Name)
	}
	if r == nil || s.written == len(s.Columns) {
		return nil
	}
	return s.CheckVersion(s.version, r)
}

// checkIndex returns an error if an index is not readable yet.
func (s *shape) checkIndex(index int) error {
	switch {
	case index < s.built:
		return nil
	case index < s.kept:
		return fault.New(fault.Unavailable, "the index %s of the table %s is being "+
			"built; retry later", s.Indexes[index].Name, s.Name)
	}
	return s.CheckIndex(s.version, index)
}
