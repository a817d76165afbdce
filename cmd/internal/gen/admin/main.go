// Command admin generates the console's TypeScript client and docs/reference/roles.md from the
// table of admin routes. It fails if a route's declaration is invalid.
//
// `make generate` runs it.
package main

import (
	"fmt"
	"maps"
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
		generated.Part{What: "routes", Text: routeLists()})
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

// routeLists renders each scope's routes under a heading.
func routeLists() string {
	lists := map[route.Scope]string{}
	for _, r := range admin.Routes {
		audited := ""
		if r.Changes || r.Export {
			audited = "†"
		}
		lists[r.Scope] += fmt.Sprintf("- `%s` (`%s`%s): %s\n", r.Pattern, r.Name, audited, r.Doc)
	}
	var b strings.Builder
	for _, scope := range slices.Sorted(maps.Keys(lists)) {
		fmt.Fprintf(&b, "\n### `%s`\n\n%s", scope, lists[scope])
	}
	return b.String()[1:]
}
