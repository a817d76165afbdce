package game

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/netio/admin/route"
)

// Unsettled describes the end of a match whose ended callback keeps failing.
type Unsettled struct {
	Version int       `json:"version"` // of the modules that have run the match, or 0
	Reason  string    `json:"reason"`  // why the match has ended
	EndedAt time.Time `json:"ended_at"`
	Error   string    `json:"error"` // of the latest attempt; the game's code has written it
}

// UnsettledSearch asks the nodes for the first unsettled matches whose ids follow After.
type UnsettledSearch struct {
	Only  string // the id of the one match to find, if it is set
	After string
	Limit int
}

// UnsettledPage answers an UnsettledSearch.
type UnsettledPage struct {
	Matches []LiveMatch // in order of their ids
	Silent  []uint32    // the live nodes that did not answer
}

func listUnsettled(c *route.Call, q *MatchesRequest) (list MatchList, _ error) {
	if q.Version != 0 || q.Query != "" || q.Authoritative != nil {
		return list, invalid("unsettled cannot be combined with other filters")
	}
	// The extra match shows whether another page follows.
	search := UnsettledSearch{After: q.Cursor, Limit: q.Limit + 1}
	page := route.Service[MatchHosts](c).FindUnsettled(c, search)
	if err := checkAllReported(page.Silent); err != nil {
		return list, err
	}
	list.Matches = page.Matches
	if len(list.Matches) > q.Limit {
		list.Matches = list.Matches[:q.Limit]
		list.Cursor = list.Matches[q.Limit-1].ID
	}
	return list, nil
}

// getUnsettled looks for a match that is not running. If it is not unsettled either, the result is
// the given NOT_FOUND error, which then also names any silent nodes.
func getUnsettled(c *route.Call, name string, notFound error) (LiveMatch, error) {
	id, err := parseAuthoritativeID(name)
	if err != nil {
		return LiveMatch{}, notFound
	}
	search := UnsettledSearch{Only: match.Name(id), Limit: 1}
	page := route.Service[MatchHosts](c).FindUnsettled(c, search)
	switch {
	case len(page.Matches) > 0:
		return page.Matches[0], nil
	case len(page.Silent) > 0:
		return LiveMatch{}, fault.New(fault.NotFound, "the match is not running, and nodes %v "+
			"have not reported whether it is unsettled", page.Silent)
	}
	return LiveMatch{}, notFound
}

func settleMatch(c *route.Call, q *MatchRequest) (route.Empty, error) {
	return decideMatch(c, q, authoritative.Settle)
}

func discardMatch(c *route.Call, q *MatchRequest) (route.Empty, error) {
	return decideMatch(c, q, authoritative.Discard)
}

func decideMatch(
	c *route.Call, q *MatchRequest, decide func(context.Context, grid.Matches, grid.ID) error,
) (route.Empty, error) {
	id, err := parseAuthoritativeID(q.Match)
	if err != nil {
		return route.Empty{}, err
	}
	return route.Empty{}, decide(c, route.Service[MatchHosts](c).Hosts, id)
}
