package deploy

import "github.com/thronggrid/throng/grid/matchmaker"

// Matchmaker returns what the modules that run now have to say on matches.
func (n *Node) Matchmaker() matchmaker.Hooks {
	if v := n.current.Load(); v != nil {
		return v.runtime.Matchmaker()
	}
	return matchmaker.Hooks{}
}
