package main

import (
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/cli"
)

// relationTable lists permissions that depend on a player's relationship to another player, a group
// or the game. The tests of these permissions connect the two players involved to different nodes.
type relationTable struct {
	title     string
	relations []string // the column headings
	rules     []relationRule
}

// relationRule is one row of a relationTable.
type relationRule struct {
	what string
	may  string // one letter per column: y if the action is allowed, n if not
}

func relationTables() []relationTable {
	return []relationTable{{
		"Between two players",
		[]string{"a stranger", "a friend", "has blocked the other",
			"blocked by the other"},
		[]relationRule{
			{"send a friend request", "ynnn"},
			{"send a direct message", "yynn"},
			{"read the direct message history", "yyyy"},
			{"join the other's relayed match", "yynn"},
			{"join the other's authoritative match", "yynn"},
			{"join the other's party", "yynn"},
			{"follow the other's status", "yyyy"},
		},
	}, {
		"Groups",
		[]string{"a member", "a stranger", "has asked to join", "kicked",
			"banned"},
		[]relationRule{
			{"join the group's chat", "ynnnn"},
			{"read the group's chat history", "ynnnn"},
			{"join the group, or ask to", "yyyyn"},
		},
	}, {
		"Bans",
		[]string{"a player", "banned"},
		[]relationRule{
			{"log in", "yn"},
			{"keep using an earlier login", "yn"},
		},
	}, {
		"Shadow bans",
		[]string{"a player", "shadow-banned"},
		[]relationRule{
			{"others see the player's messages", "yn"},
			{"others see the player's score", "yn"},
			{"the player sees their own messages and score", "yy"},
		},
	}}
}

// documentRelations renders the relationship tables as Markdown.
func documentRelations(all []relationTable) string {
	var b strings.Builder
	for i, t := range all {
		if i > 0 {
			b.WriteByte('\n')
		}
		b.WriteString("### " + t.title + "\n\n")
		row(&b, "", t.relations...)
		row(&b, "---", slices.Repeat([]string{"---"}, len(t.relations))...)
		for _, r := range t.rules {
			cells := make([]string, len(r.may))
			for i, may := range r.may {
				cells[i] = cli.Yes(may == 'y')
			}
			row(&b, r.what, cells...)
		}
	}
	return b.String()
}
