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
		{"Hosted matches", hostedMatches()},
		{"Turn-based matches", turns()},
		{"Parties", parties()},
		{"Matchmaker", tickets()},
		{"Functions", functions()},
		{"Purchases", purchases()},
		{"Events", events()},
		{"Support", slices.Concat(recoveries(), moderation(), gifts())},
	}
}

// document renders the permission tables as Markdown, with one row for each set of callers.
func document(all []group) string {
	var b strings.Builder
	for _, g := range all {
		var answers []string
		actions := map[string][]string{}
		for _, r := range g.rules {
			calls := slices.DeleteFunc([]string{code(r.operation()), code(r.sdk), code(r.path())},
				func(call string) bool { return call == "" })
			answer := r.allowed()
			if actions[answer] == nil {
				answers = append(answers, answer)
			}
			actions[answer] = append(actions[answer], r.what+": "+strings.Join(calls, ", "))
		}
		fmt.Fprintf(&b, "\n## %s\n\n| Allowed for | Actions |\n| --- | --- |\n", g.title)
		for _, answer := range answers {
			row(&b, answer, strings.Join(actions[answer], " <br>"))
		}
	}
	return b.String()[1:]
}

func row(b *strings.Builder, first string, cells ...string) {
	fmt.Fprintf(b, "| %s | %s |\n", first, strings.Join(cells, " | "))
}

// allowed names the callers that have permission, and any unusual result for the others.
func (r *rule) allowed() string {
	names := map[caller]string{
		0: "nobody", own: "owner", other: "non-owners", own | other: "players", backend: "backend",
		own | backend: "owner, backend", other | backend: "non-owners, backend", anyone: "all",
	}[r.may]
	switch {
	case r.hidden && r.may != anyone:
		return names + " (otherwise hidden)"
	case r.refused != fault.OK && r.may == 0:
		return names + " (" + code(r.refused.String()) + ")"
	case r.refused != fault.OK && r.may|backend != anyone:
		return names + " (otherwise " + code(r.refused.String()) + ")"
	}
	return names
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
