package touch

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
)

func TestBought(t *testing.T) {
	// Events are one second apart: $ is a charge, a letter writes that object, and a dot is nothing. The result has
	// each charge's objects, in upper case if the write was seen, and with "?" if the object may be free.
	for events, want := range map[string]string{
		"$a$b":                          "A B",
		"$..a$..b$..c":                  "A B C",
		"a..$b..$c..$":                  "A B C",
		"$ab$c":                         "AB C",
		"$a$a$b$a":                      "A a aB A",
		"$...........a":                 "",
		"a...........$...........a":     "a?",
		"$a...........b...........$.c.": "A C",
	} {
		var all []Touch
		var charges []Charge
		index := map[rune]int{}
		for i, event := range events {
			at := int64(i+1) * 1e6
			if known, found := index[event]; found {
				all[known].Last = at
			} else if event == '$' {
				charges = append(charges, Charge{grid.Source{Function: "buy", Version: 2}, at})
			} else if event != '.' {
				index[event] = len(all)
				all = append(all, Touch{Key: string(event), Function: "buy", Version: 2,
					First: at, Last: at})
			}
		}
		all = append(all, Touch{Key: "other version", Function: "buy", Version: 1, Last: 1e9},
			Touch{Board: "a score", Function: "buy", Version: 2, Last: 1e9})
		var got strings.Builder
		for _, goods := range Bought(all, charges) {
			for _, g := range goods {
				name := g.Key + g.Board
				if g.Seen {
					name = strings.ToUpper(name)
				} else if !g.Sold {
					name += "?"
				}
				fmt.Fprint(&got, name)
			}
			fmt.Fprint(&got, " ")
		}
		if strings.TrimSpace(got.String()) != want {
			t.Errorf("%s: got %q, want %q", events, got.String(), want)
		}
	}
}
