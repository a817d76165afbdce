package query

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

func TestOperatorsAreRefused(t *testing.T) {
	for text, form := range map[string]string{
		"a:1 AND b:2": formOfAnd, "+a:1 and +b:2": formOfAnd, "a:1 && b:2": formOfAnd, `a:"x y" AND b:2`: formOfAnd,
		"a:1 OR b:2": formOfOr, "a:1\t||\nb:2": formOfOr, "NOT a:1": formOfNot, "+a:1 !b:2": formOfNot,
		"(a:1 b:2)": formOfAll, "+(a:1 b:2) +c:3": formOfAll, "a:(x y)": formOfAll, "n:[1 TO 5]": formOfAll,
		"n:{1 TO 5}": formOfAll, "NOT(a:1)": formOfAll, `a:"x")`: formOfAll, "a:/x/)": formOfAll,
	} {
		err := CheckOperators(new(grid.Caller), text)
		if fault.CodeOf(err) != fault.InvalidArgument || !strings.Contains(err.Error(), form) {
			t.Errorf("%s: %v", text, err)
		}
		for _, exempt := range []grid.Caller{{Nakama: true}, {Script: true}} {
			if err := CheckOperators(&exempt, text); err != nil {
				t.Errorf("%s from %+v: %v", text, exempt, err)
			}
		}
	}
}

func TestOperatorsMayBeSearchedFor(t *testing.T) {
	for _, text := range []string{
		"", "*", "+", `"AND"`, "state:OR", "or:1", "android", `a:"x AND (y)"`, `a:\(x\)`, `a:x\ AND\ y`, "a:hi!",
		"a:/(x|y)[0-9]{2}/", "a:/(x|y)/^2 b:1", "/(x|y)/", `since:>="2026-01-31"`, `a:"unclosed (`, `a:x\`,
	} {
		if err := CheckOperators(new(grid.Caller), text); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}
