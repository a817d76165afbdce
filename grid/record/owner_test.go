package record_test

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid/record"
)

// TestOwners pins the numbers that nodes lock, because a cluster may run two releases at once.
func TestOwners(t *testing.T) {
	table := &record.Table{Name: "t", Key: []record.Column{
		{Name: "user", Type: record.TypeUUID}, {Name: "name", Type: record.TypeString},
		{Name: "n", Type: record.TypeUint}}}
	key := []record.Value{record.UUID([16]byte{1}), record.String("a"), record.Uint(2)}
	got := table.AppendOwners(nil, key)
	table.Owners = [][]string{{"name", "n"}}
	if got := fmt.Sprintf("%x", table.AppendOwners(got, key)); got != "[6c1cff0459c8bb10 eba2f9898567c5d0]" {
		t.Errorf("the owners are %s", got)
	}
	for n, want := range []bool{false, false, false, true} {
		if _, ok := table.RangeOwner(&record.Range{Prefix: key[:n]}); ok != want {
			t.Errorf("a prefix of %d columns has an owner: %v", n, ok)
		}
	}
	if table.Owners = [][]string{{"other"}}; table.Check() == nil {
		t.Error("an owner outside the key was accepted")
	}
}
