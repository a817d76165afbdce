package nk

import "testing"

// TestEveryWriteIsRecordedOrABlindSpot checks the declarations. TestWritesAreAsDeclared in js/nk compares them with
// what the functions do.
func TestEveryWriteIsRecordedOrABlindSpot(t *testing.T) {
	known := Nothing | Recorded
	for _, b := range BlindSpots {
		if b.Writes&known != 0 || len(b.Writes.Writers()) == 0 {
			t.Errorf("the blind spot %s is listed twice, or is recorded, or has no function", b.Name)
		}
		known |= b.Writes
	}
	others := Family{Functions: append(new(Sharing).Functions(), DispatcherFunctions...)}
	for _, family := range append([]Family{others}, Families...) {
		for _, f := range family.Functions {
			switch {
			case f.Writes == 0:
				t.Errorf("%s does not declare its Writes: see functions.go, or derivedWrites in exposed.go", f.Name)
			case f.Writes&Nothing != 0 && f.Writes != Nothing:
				t.Errorf("%s declares Nothing together with a write", f.Name)
			case f.Writes&^known != 0:
				t.Errorf("%s writes something that is neither in Recorded nor in BlindSpots", f.Name)
			}
		}
	}
}
