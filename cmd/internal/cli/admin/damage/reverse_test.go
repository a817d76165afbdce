package damage

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/netio/admin/game"
)

func TestInsteadRefusesTwoValuesForOneKey(t *testing.T) {
	for values, refused := range map[string]bool{
		"coins=1 gems=5 coins=2": true, "gems=coins gems=gold": true,
		"gems=5 gems=5": false, "gems=5 gems=coins": false, "coins:30=3 coins:20=2": false,
	} {
		if _, _, err := parseInstead(strings.Fields(values)); (err != nil) != refused {
			t.Errorf("%s: %v", values, err)
		}
	}
}

func TestFormsOfInstead(t *testing.T) {
	for text, want := range map[string]correction{
		"coins:0=-5":           {"coins:0", "", -5, true},
		"a=b=5":                {"a=b", "", 5, true},
		"'a'=5":                {"'a'", "", 5, true},
		"gems=coins":           {"gems", "coins", 0, false},
		"gems:1000=coins:100":  {"gems:1000", "coins", 100, true},
		"7=gold coins:-3":      {"7", "gold coins", -3, true},
		"a=b=c":                {"a=b", "c", 0, false},
		"gems='5'":             {"gems", "5", 0, false},
		"a=b='item:42':1":      {"a=b", "item:42", 1, true},
		"gems='x=5'":           {"gems", "x=5", 0, false},
		"gems='king''s=''a':2": {"gems", "king's='a", 2, true},
	} {
		if got, ok := parseCorrection(text); !ok || got != want {
			t.Errorf("%s: got %+v, %t; want %+v", text, got, ok, want)
		}
	}
	for _, text := range []string{"coins", "=5", "coins=", "coins=1O", "coins=1.5", "coins= 5", "coins=-x",
		"coins=99999999999999999999", "gems=coins:", "gems=coins:x", "gems=a:b:1", "gems=''", "gems='coins"} {
		if got, ok := parseCorrection(text); ok {
			t.Errorf("%s: got %+v, want an error", text, got)
		}
	}
}

func TestAmountForTheRightCurrencyIsNotIgnored(t *testing.T) {
	var q game.ReverseRequest
	q.Instead, q.Currencies, _ = parseInstead([]string{"gems=coins", "coins=100"})
	err := checkMappedAmounts(q, game.ReversedWallets{Matched: []string{"gems"}})
	if err == nil || !strings.Contains(err.Error(), "gems=coins:100") {
		t.Errorf("without changes of coins: %v", err)
	}
	if err := checkMappedAmounts(q, game.ReversedWallets{Matched: []string{"coins", "gems"}}); err != nil {
		t.Errorf("with changes of both: %v", err)
	}
}
