package conform

import (
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// Reopen is a function that simulates a restart. It closes the store that it returned last, if any,
// and opens the same data with the given tables and feature level.
type Reopen func(level uint64, tables ...*record.Table) (record.Store, error)

// Versions tests that tables gain columns and indexes when the feature level rises. Before the
// level rises, rolling back to the old schema must work. The home argument must create empty
// storage and return a function that opens it.
func Versions(t *testing.T, home func(t *testing.T) Reopen) {
	t.Run("Upgrade", func(t *testing.T) { upgrade(t, home(t)) })
	t.Run("NewTable", func(t *testing.T) { newTable(t, home(t)) })
	t.Run("ChatSenders", func(t *testing.T) { senders(t, home(t)) })
	t.Run("Refused", func(t *testing.T) { refusedVersions(t, home(t)) })
}

// pets returns version 1 of the test table.
func pets() *record.Table {
	return &record.Table{
		Name: "pets",
		Key: []record.Column{
			{Name: "owner", Type: record.TypeUint}, {Name: "name", Type: record.TypeString},
		},
		Columns: []record.Column{{Name: "age", Type: record.TypeUint}},
		Indexes: []record.Index{{Name: "by_age", Columns: []string{"age"}}},
	}
}

// colouredPets returns version 2 of the test table, and taggedPets version 3.
func colouredPets() *record.Table {
	t := pets()
	t.Columns = append(t.Columns, record.Column{Name: "colour", Type: record.TypeString})
	t.Indexes = append(t.Indexes,
		record.Index{Name: "by_colour", Columns: []string{"colour", "owner"}})
	t.Versions = []record.Version{
		{Level: 2, Defaults: []record.Value{record.String("grey")}, Indexes: 1},
	}
	return t
}

func taggedPets() *record.Table {
	t := colouredPets()
	t.Columns = append(t.Columns, record.Column{Name: "tag", Type: record.TypeInt})
	t.Versions = append(t.Versions,
		record.Version{Level: 3, Defaults: []record.Value{record.Int(-1)}})
	return t
}

func pet(owner uint64, name string, columns ...record.Value) *record.Row {
	return &record.Row{
		Key: []record.Value{record.Uint(owner), record.String(name)}, Columns: columns,
	}
}

// pen is a test suite whose store has one version of the pets table.
type pen struct {
	suite
	table *record.Table
}

func reopened(t *testing.T, reopen Reopen, level uint64, table *record.Table) *pen {
	t.Helper()
	s, err := reopen(level, table)
	if err != nil {
		t.Fatal(err)
	}
	return &pen{suite{T: t, store: s}, table}
}

// upgrade opens a table with a newer schema, rolls back to the old schema, and then raises the
// feature level twice.
func upgrade(t *testing.T, reopen Reopen) {
	rex, tom, kit := record.Uint(7), record.Uint(9), record.Uint(2)
	grey, red := record.String("grey"), record.String("red")

	p := reopened(t, reopen, 1, pets())
	p.put(p.table, pet(1, "rex", rex), pet(2, "tom", tom))

	p = reopened(t, reopen, 1, colouredPets())
	p.want("before the level rises", p.scanAll(p.table, record.Range{Limit: 1}),
		[]*record.Row{pet(1, "rex", rex, grey), pet(2, "tom", tom, grey)})
	p.put(p.table, pet(3, "kit", kit, grey))
	early := func(tx record.Tx) error { return tx.Put(p.table, pet(3, "kit", kit, red)) }
	err := p.store.Update(t.Context(), early)
	p.wantCode("a new column too early", err, fault.Unimplemented)
	err = p.store.View(t.Context(), func(r record.Reader) error {
		_, err := r.Scan(p.table, record.Range{Index: "by_colour", Limit: 1})
		return err
	})
	p.wantCode("a new index too early", err, fault.Unimplemented)

	p = reopened(t, reopen, 1, pets())
	p.want("back", p.scanAll(p.table, record.Range{Index: "by_age", Limit: 9}),
		[]*record.Row{pet(3, "kit", kit), pet(1, "rex", rex), pet(2, "tom", tom)})
	p.update(func(tx record.Tx) error { return tx.Delete(p.table, pet(2, "tom").Key...) })

	p = reopened(t, reopen, 2, colouredPets())
	p.put(p.table, pet(4, "ash", kit, red))
	coloured := record.Range{Index: "by_colour", Limit: 1}
	p.want("when the level has risen", p.scanAll(p.table, coloured),
		[]*record.Row{pet(1, "rex", rex, grey), pet(3, "kit", kit, grey), pet(4, "ash", kit, red)})
	p.put(p.table, pet(1, "rex", rex, red))
	if _, err := reopen(2, pets()); err == nil || !strings.Contains(err.Error(), `"pets"`) {
		t.Errorf("back behind an upgrade that was ended: %v", err)
	}

	p = reopened(t, reopen, 3, taggedPets())
	none := record.Int(-1)
	p.want("over two versions", p.scanAll(p.table, coloured), []*record.Row{
		pet(3, "kit", kit, grey, none),
		pet(1, "rex", rex, red, none), pet(4, "ash", kit, red, none),
	})
}

// newTable checks that an older release ignores and preserves a new table.
func newTable(t *testing.T, reopen Reopen) {
	other := items()
	s, err := reopen(1, pets(), other)
	if err != nil {
		t.Fatal(err)
	}
	row := item("a", 1, 1, "")
	(&suite{T: t, store: s}).put(other, row)
	p := reopened(t, reopen, 1, pets())
	p.put(p.table, pet(1, "rex", record.Uint(1)))
	p = reopened(t, reopen, 2, items())
	p.want("the new table", p.scanAll(p.table, record.Range{Limit: 9}), []*record.Row{row})
}

// refusedVersions checks that Open rejects changed schemas and schemas from a newer release.
func refusedVersions(t *testing.T, reopen Reopen) {
	reopened(t, reopen, 3, taggedPets())
	other := taggedPets()
	other.Versions[0].Defaults = []record.Value{record.String("blue")}
	key, columns := pets().Key, taggedPets().Columns
	before := slices.Insert(slices.Clone(columns), 0,
		record.Column{Name: "size", Type: record.TypeInt})
	for what, tc := range map[string]struct {
		table record.Table
		want  string
	}{
		"an older program": {*colouredPets(), "newer version"},
		"another default":  {*other, "version 2"},
		"a column before":  {record.Table{Key: key, Columns: before}, "other columns"},
		"no columns":       {record.Table{Key: key}, "other columns"},
		"no versions":      {record.Table{Key: key, Columns: columns}, "other columns"},
	} {
		tc.table.Name = "pets"
		_, err := reopen(3, &tc.table)
		if err == nil || !strings.Contains(err.Error(), tc.want) ||
			!strings.Contains(err.Error(), `"pets"`) {
			t.Errorf("%s: %v, want %q", what, err, tc.want)
		}
	}
	p := reopened(t, reopen, 3, taggedPets())
	p.want("after it all", p.scanAll(p.table, record.Range{Limit: 9}), nil)
}
