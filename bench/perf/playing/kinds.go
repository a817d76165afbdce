package playing

import (
	"slices"

	"github.com/thronggrid/throng/bench/internal/population"
)

// These names appear in nearly every function.
type (
	kind   = population.Kind
	moment = population.Moment
)

// These kinds are not actions.
const (
	relayed       kind = "relayed data"
	authoritative kind = "authoritative data"
	accepted      kind = "accepted requests" // each attempt of an action, unless it was refused
	waiting       kind = "wait for opponents"
	lateness      kind = "lateness of the load" // from when match data was due until it was sent
	tooLate       kind = "joins of a full or ended lobby"
)

var (
	actions = []kind{"login", "socket", "load save", "friends", "board", "search", "ticket",
		"match join", "play", "finish", "chat join", "chat", "match leave"}
	matchData = []kind{relayed, authoritative}
	judged    = slices.Concat(actions, matchData)
)

// expected returns the judged kinds that have samples with these options.
func (o *Options) expected() []kind {
	unused := []kind{"play"}
	if o.Binary {
		unused = []kind{"socket", "search"}
	}
	switch o.Matches {
	case Relayed:
		unused = append(unused, authoritative, "search", "play")
	case Authoritative:
		unused = append(unused, relayed, "ticket")
		if o.Binary {
			unused = append(unused, "match join")
		}
	}
	isUnused := func(k kind) bool { return slices.Contains(unused, k) }
	return slices.DeleteFunc(slices.Clone(judged), isUnused)
}
