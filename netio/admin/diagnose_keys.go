package admin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// mayDiffer lists the secrets that can differ between nodes without making requests fail.
var mayDiffer = []string{"admin_token_file", "events_secret_file"}

// keyGroup is a set of nodes that have identical values for one secret.
type keyGroup struct {
	fingerprints []string
	nodes        []uint32
}

// checkKeys reports secrets that differ between nodes.
func (c *Cluster) checkKeys() {
	names := map[string][]string{}
	for i := range c.Nodes {
		maps.Copy(names, c.Nodes[i].Keys)
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		groups := c.groupByKey(name)
		if len(groups) < 2 {
			continue
		}
		var parts []string
		for _, g := range groups {
			parts = append(parts, fmt.Sprintf("%s on %s",
				cmp.Or(strings.Join(g.fingerprints, "+"), "none"), named("node", g.nodes)))
		}
		text := fmt.Sprintf("the keys in %s differ: %s", name, strings.Join(parts, "; "))
		const fix = "give all nodes the same keys and send them SIGHUP"
		if compatible(groups) || slices.Contains(mayDiffer, name) {
			c.add(StatusWarning, "keys", text, "before the next step of a rotation, "+fix)
		} else {
			c.add(StatusDegraded, "keys", text, "some nodes reject a key that others use: "+fix)
		}
	}
}

func (c *Cluster) groupByKey(name string) (groups []keyGroup) {
	for i := range c.Nodes {
		n := &c.Nodes[i]
		if len(n.Keys) == 0 {
			continue
		}
		at := slices.IndexFunc(groups,
			func(g keyGroup) bool { return slices.Equal(g.fingerprints, n.Keys[name]) })
		if at < 0 {
			at, groups = len(groups), append(groups, keyGroup{fingerprints: n.Keys[name]})
		}
		groups[at].nodes = append(groups[at].nodes, n.Node)
	}
	return groups
}

// compatible reports whether all nodes accept one another's active key. Nodes with the same keys
// form a group, and groups without any key are ignored.
func compatible(groups []keyGroup) bool {
	for _, a := range groups {
		for _, b := range groups {
			if len(a.fingerprints) > 0 && len(b.fingerprints) > 0 &&
				!slices.Contains(b.fingerprints, a.fingerprints[0]) {
				return false
			}
		}
	}
	return true
}
