package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
)

func groups() []group {
	return []group{
		{"Accounts", accounts()},
		{"Profiles and wallets", profiles()},
		{"Friends", friends()},
		{"Notifications", notifications()},
		{"Groups", clans()},
		{"Storage", append(reads(), writes()...)},
		{"Boards", boards()},
		{"Scores", scores()},
		{"Tournaments", tournaments()},
		{"Sessions and statuses", sessions()},
		{"Rooms", append(rooms(), roomChat()...)},
		{"Messages", messages()},
		{"Matches", matches()},
		{"Turn-based matches", turns()},
		{"Parties", parties()},
		{"Matchmaker", tickets()},
		{"Functions", functions()},
		{"Purchases", purchases()},
		{"Events", events()},
		{"Support", slices.Concat(recoveries(), moderation(), gifts())},
	}
}

// document renders the permission tables as Markdown.
func document(all []group) string {
	var b strings.Builder
	for i, g := range all {
		if i > 0 {
			b.WriteByte('\n')
		}
		fmt.Fprintf(&b, "## %s\n\n", g.title)
		players := []string{"own data", "others' data"}
		if g.ignoresOwner() {
			players = []string{"players"}
		}
		row(&b, "", append(players, "backend", "Go SDK", "protocol", "HTTP")...)
		row(&b, "---", slices.Repeat([]string{"---"}, len(players)+4)...)
		for _, r := range g.rules {
			cells := []string{r.answer(own), r.answer(other)}[:len(players)]
			row(&b, r.what, append(cells, r.answer(backend),
				code(r.sdk), code(r.operation()), code(r.path()))...)
		}
	}
	return b.String()
}

func row(b *strings.Builder, first string, cells ...string) {
	fmt.Fprintf(b, "| %s | %s |\n", first, strings.Join(cells, " | "))
}

// ignoresOwner reports whether every rule in the group treats owners and other players alike.
func (g *group) ignoresOwner() bool {
	return !slices.ContainsFunc(g.rules,
		func(r rule) bool { return r.answer(own) != r.answer(other) })
}

// answer returns the text that the permission table shows for caller c, such as "yes", "no" or
// "hidden".
func (r *rule) answer(c caller) string {
	switch {
	case r.may&c != 0:
		return "yes"
	case r.hidden:
		return "hidden"
	case r.refused != fault.OK && c != backend:
		return "no (" + code(r.refused.String()) + ")"
	}
	return "no"
}

func (r *rule) operation() string {
	if r.ask == nil {
		return ""
	}
	return r.ask.op.Name
}

// path returns the method and path of the HTTP request.
func (r *rule) path() string {
	method, rest, _ := strings.Cut(r.http, " ")
	path, _, _ := strings.Cut(rest, " ")
	path, _, _ = strings.Cut(path, "?")
	// Replace test-specific placeholders such as {clan} with the ones shown in the docs, such as
	// {group}.
	path = strings.NewReplacer("{name}-cup", "{tournament}", "{name}-final", "{tournament}",
		"rpc/echo", "rpc/{function}", "{name}", "{collection}", "{official}", "{board}",
		"{clan}", "{group}", "{team}", "{group}", "{guild}", "{group}",
		"{lodge}", "{group}").Replace(path)
	return strings.TrimSpace(method + " " + path)
}

func code(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}
