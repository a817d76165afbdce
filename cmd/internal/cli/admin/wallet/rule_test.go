package wallet

import (
	"testing"

	"github.com/thronggrid/throng/netio/admin/game"
)

func TestLedgerDescribesRules(t *testing.T) {
	for _, c := range [][2]string{
		{`{"Function":"daily","Version":2,"Instead":{"coins":10},"Level":7}`, "daily, version 2: instead coins=10"},
		{`{"Functions":["a","b"],"Versions":[4,5],"Withdrawn":true}`, "a, b, version 4, version 5: withdrawn"},
		{`{"Function":"a","From":1,"To":2000000}`, "a, from 1970-01-01T00:00:00Z, to 1970-01-01T00:00:02Z: undone"},
		{`{"Function":"a","Instead":{"x:5":3},"Currencies":{"x:5":"y","z":"y"}}`, "a: instead x:5=y:3, z=y"},
	} {
		stored, want := c[0], c[1]
		if got := madeBy(&game.LedgerEntry{Reverses: stored}); got != "the rule for "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
