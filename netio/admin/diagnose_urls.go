package admin

import (
	"fmt"
	"maps"
	"slices"
)

// checkPublicURLs warns of public URLs that keep players from following their match. A cluster
// without any is fine.
func (c *Cluster) checkPublicURLs() {
	byURL := map[string][]uint32{}
	var without []uint32
	for i := range c.Nodes {
		n := &c.Nodes[i]
		switch {
		case n.PublicURL != "":
			byURL[n.PublicURL] = append(byURL[n.PublicURL], n.Node)
		case n.Answers:
			without = append(without, n.Node)
		}
	}
	const remedy = "give each node a public_url that leads to it alone, and restart it"
	for _, url := range slices.Sorted(maps.Keys(byURL)) {
		if nodes := byURL[url]; len(nodes) > 1 {
			text := fmt.Sprintf("%s share the public_url %q", named("node", nodes), url)
			c.add(StatusWarning, "public_url", text, remedy)
		}
	}
	if len(byURL) > 0 && len(without) > 0 {
		text := fmt.Sprintf("public_url is missing on %s, so no player moves from or to there",
			named("node", without))
		c.add(StatusWarning, "public_url", text, remedy)
	}
}
