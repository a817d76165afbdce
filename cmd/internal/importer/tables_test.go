package importer

import "testing"

// TestSetNamesAreUnique guards the manifest, which is stored by set name. If two sets had the same name, a second run
// would take the items of one for deleted items of the other.
func TestSetNamesAreUnique(t *testing.T) {
	seen := map[string]bool{}
	for _, set := range Sets() {
		if seen[set.Name] {
			t.Errorf("two sets are named %s: create the set once, and list it in both tables", set.Name)
		}
		seen[set.Name] = true
	}
}
