package schema

import (
	"bytes"
	"testing"

	"github.com/thronggrid/throng/grid/record"
)

// animals returns a table whose second version adds a column and an index.
func animals() *record.Table {
	return &record.Table{
		Name: "animals",
		Key:  []record.Column{{Name: "id", Type: record.TypeUUID}},
		Columns: []record.Column{
			{Name: "name", Type: record.TypeString}, {Name: "legs", Type: record.TypeUint}},
		Indexes:  []record.Index{{Name: "by_legs", Columns: []string{"legs"}}},
		Versions: []record.Version{{Level: 2, Defaults: []record.Value{record.Uint(4)}, Indexes: 1}},
	}
}

// TestDecodeCopies checks that a decoded table definition stays valid if the caller overwrites the input buffer, as a
// restore does.
func TestDecodeCopies(t *testing.T) {
	want := animals()
	want.Columns[1].Type, want.Versions[0].Defaults[0] = record.TypeUUID, record.UUID([16]byte{1})
	buffer := Encode(want)
	got, err := Decode(want.Name, buffer)
	clear(buffer)
	if err != nil || !bytes.Equal(Encode(got), Encode(want)) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func FuzzSchema(f *testing.F) {
	f.Add("animals", Encode(animals().At(1)))
	f.Add("animals", Encode(animals()))
	f.Fuzz(func(t *testing.T, name string, schema []byte) {
		table, err := Decode(name, schema)
		if err != nil {
			return
		}
		if err := table.Check(); err != nil {
			t.Errorf("%q was taken: %v", schema, err)
		}
		for version := 1; version <= table.Latest(); version++ {
			at := table.At(version)
			again, err := Decode(name, Encode(at))
			if err != nil || !bytes.Equal(Encode(again), Encode(at)) {
				t.Errorf("version %d of %q comes back as %+v, %v", version, schema, again, err)
			}
		}
	})
}
