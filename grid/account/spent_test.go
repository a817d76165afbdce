package account

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

func TestSpentCredentials(t *testing.T) {
	a := New()
	spend := func(n int, now, life int64, accepted bool) {
		t.Helper()
		r := spendCommand{digest: grid.ID{byte(n), byte(n >> 8)}, life: life, window: 10}
		if _, err := a.Apply(&grid.Turn{Stamp: now}, KindSpend, r.append(nil), nil); (err == nil) != accepted {
			t.Fatalf("credential %d at time %d: got %v", n, now, err)
		}
	}
	spend(1, 1, 0, true) // only checks
	spend(1, 50, 100, true)
	spend(1, 59, 100, true) // a retry, which does not extend the window
	a, err := gridtest.Restore(Decode, gridtest.Encode(a.Clone()))
	if err != nil {
		t.Fatal(err)
	}
	spend(1, 60, 100, false)
	spend(2, 149, 100, true)
	spend(1, 149, 0, false)
	if spend(3, 300, 100, true); a.spent.rows.Len() != 2 {
		t.Errorf("%d rows remain, want only the last credential's two", a.spent.rows.Len())
	}
	for n := range spentMax + 5 {
		spend(n, 301, int64(1000+n), true)
	}
	if spend(spentMax, 400, 0, false); a.spent.rows.Len() != 2*spentMax {
		t.Errorf("a full slot has %d rows", a.spent.rows.Len())
	}
}
