package config

// Game configures how matchmaking, leaderboards and storage indexes behave.
type Game struct {
	OneSidedMatching bool
	UnrankedBoards   []string
	WholeObjects     bool // storage indexes are never index-only
}

func (g *Game) keys() []Key {
	return []Key{{
		Name: "matchmaker_one_sided",
		Doc: "whether a match needs only one ticket whose query accepts the others, as is " +
			"Nakama's default; must be the same on all nodes",
		value: &yesNo{at: &g.OneSidedMatching},
	}, {
		Name: "unranked_boards",
		Doc: "`names` of leaderboards and tournaments whose ranks are hidden from Nakama's API " +
			"and from modules, or * for all (default none)",
		value: &list{at: &g.UnrankedBoards, commas: true},
	}, {
		Name: "storage_index_whole_objects",
		Doc: "whether storage indexes return whole objects even if a module registers them as " +
			"index-only",
		value: &yesNo{at: &g.WholeObjects},
	}}
}
