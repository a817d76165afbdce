// Command admin generates the console's TypeScript client and docs/reference/roles.md from the
// table of admin routes. It fails if a route's declaration is invalid.
//
// `make generate` runs it.
package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/route"
)

//go:generate go run .

const clientPath = "netio/console/web/src/api.gen.ts"

func main() { generated.Main("admin", files) }

func files() ([]generated.File, error) {
	client, err := typeScript(admin.Routes)
	if err != nil {
		return nil, err
	}
	page, err := generated.Page("docs/reference/roles.md",
		generated.Part{What: "scopes", Text: scopeTable()},
		generated.Part{What: "routes", Text: routeTable()})
	return []generated.File{{Path: clientPath, Text: []byte(client)}, page}, err
}

func scopeTable() string {
	var b strings.Builder
	b.WriteString("| Scope | Lowest role | Allows | Operations |\n| --- | --- | --- | --- |\n")
	ops := slot.Ops(&grid.Services{})
	for _, g := range route.Grants {
		var names []string
		for _, op := range ops {
			if !op.OfSession && slices.Contains(route.OperationScopes(&op), g.Scope) {
				names = append(names, "`"+op.Name+"`")
			}
		}
		slices.Sort(names)
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n",
			g.Scope, g.Role, g.Doc, strings.Join(names, ", "))
	}
	return b.String()
}

func routeTable() string {
	var b strings.Builder
	b.WriteString("| Route | Action | Purpose | Scope | Audited |")
	for _, role := range route.Roles {
		fmt.Fprintf(&b, " %s |", role)
	}
	b.WriteString("\n|" + strings.Repeat(" --- |", 5+len(route.Roles)) + "\n")
	mark := map[bool]string{true: "yes", false: "–"}
	for _, r := range admin.Routes {
		fmt.Fprintf(&b, "| `%s` | `%s` | %s | `%s` | %s |",
			r.Pattern, r.Name, r.Doc, r.Scope, mark[r.Changes || r.Export])
		for _, role := range route.Roles {
			actor := route.Actor{Kind: route.ByPassword, Scopes: role.Scopes()}
			fmt.Fprintf(&b, " %s |", mark[actor.Has(r.Scope)])
		}
		b.WriteString("\n")
	}
	return b.String()
}
