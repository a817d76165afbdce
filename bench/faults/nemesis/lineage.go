package nemesis

import "slices"

// labelLeadMax is how far the tick number in a match's label may be ahead of the match's last
// checkpoint. Committing a label also saves a checkpoint, but at most once in 0.1 s. A match that
// is catching up runs two ticks in that time.
const labelLeadMax = 2

// lineage is an authoritative match's own report of its restarts; see modules/arena.lua.
type lineage struct {
	Runs          []run // one entry per start or restore of the match, oldest first
	Twice         int   // number of inputs applied twice
	Joins, Leaves int
}

// run is the period from a match's start or restore until its next restore.
type run struct {
	ID   string
	From int64 // the first tick after the start or restore
}

// check verifies that the match lost no committed progress. A run is the period between two
// restores of the match. For each run, labelled holds the highest tick that clients saw in the
// match's label.
func (l *lineage) check(name string, labelled map[string]int64) (v verdict) {
	for id, tick := range labelled {
		switch at := slices.IndexFunc(l.Runs, func(r run) bool { return r.ID == id }); {
		case at < 0:
			v.lose("%s: lost a run whose tick %d was committed", name, tick)
		case at+1 < len(l.Runs) && l.Runs[at+1].From <= tick-labelLeadMax:
			v.lose("%s: went back to tick %d although tick %d was committed", name,
				l.Runs[at+1].From, tick)
		}
	}
	if v.doubled = l.Twice; l.Twice > 0 {
		v.say("%s: %d inputs were applied twice", name, l.Twice)
	}
	return v
}

func (l *lineage) checkPlayers(name string, players int) (v verdict) {
	if l.Joins != players || l.Leaves > 0 {
		v.lose("%s: %d players stayed, but the match saw %d joins and %d leaves", name,
			players, l.Joins, l.Leaves)
	}
	return v
}
