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
	b.WriteString("| Route | Action | Purpose | Scope (lowest role) |\n| --- | --- | --- | --- |\n")
	for _, r := range admin.Routes {
		lowest, audited := "none", ""
		for _, role := range slices.Backward(route.Roles) {
			actor := route.Actor{Kind: route.ByPassword, Scopes: role.Scopes()}
			if actor.Has(r.Scope) {
				lowest = string(role)
			}
		}
		if r.Changes || r.Export {
			audited = "†"
		}
		fmt.Fprintf(&b, "| `%s` | `%s`%s | %s | `%s` (%s) |\n",
			r.Pattern, r.Name, audited, r.Doc, r.Scope, lowest)
	}
	return b.String()
}
