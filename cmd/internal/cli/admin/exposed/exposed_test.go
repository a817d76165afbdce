package exposed

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/route"
)

// A feature without hand-written commands gets a heading, a summary and an example.
func TestNewFeatureIsDescribed(t *testing.T) {
	const grant, list = "Gives items to a player, or takes them away", "Returns a page of a player's items"
	derived := admin.Routes[slices.IndexFunc(admin.Routes, func(r *route.Route) bool { return r.Operation != nil })]
	names := []string{"inventory.grant", "inventory.list", "inventory.take_all"}
	for want, docs := range map[string][]string{
		grant: {grant},
		grant + "; returns a page of a player's items": {grant, list},
		"Manage inventory (grant, list, take-all)":     {grant, list, "Removes all items"},
	} {
		var routes []*route.Route
		for i, doc := range docs {
			spec := route.Spec{Name: names[i], Doc: doc}
			routes = append(routes, &route.Route{Spec: spec, Operation: derived.Operation})
		}
		parent := &cobra.Command{Use: "admin"}
		AddCommands(parent, "Games", routes)
		if help := parent.UsageString(); !strings.Contains(help, "Games:\n  inventory   "+want+"\n") {
			t.Errorf("want the summary %q in\n%s", want, help)
		}
		group := subcommand(parent, "inventory")
		if len(group.Commands()) != len(docs) || !strings.Contains(group.Example, "admin inventory grant") {
			t.Errorf("%d commands, with the example %q", len(group.Commands()), group.Example)
		}
	}
}
