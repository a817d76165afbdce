// Command metrics puts the table of metrics into docs/reference/metrics.md.
//
// `make generate` runs it.
package main

import (
	"fmt"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
	"github.com/thronggrid/throng/cmd/internal/node"
)

//go:generate go run .

func main() { generated.Main("metrics", files) }

func files() ([]generated.File, error) {
	var table strings.Builder
	table.WriteString("| metric and labels | type | description |\n| --- | --- | --- |\n")
	for _, m := range node.Metrics() {
		series := strings.TrimSuffix(m.Name+"{"+strings.Join(m.Labels, ", ")+"}", "{}")
		fmt.Fprintf(&table, "| `%s` | %s | %s |\n", series, m.Type, m.Help)
	}
	page, err := generated.Page("docs/reference/metrics.md",
		generated.Part{What: "metrics", Text: table.String()})
	return []generated.File{page}, err
}
