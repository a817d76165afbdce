package game

import (
	"cmp"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// VersionSearch asks the nodes for the first matches of a version whose ids follow After.
type VersionSearch struct {
	Version uint64
	After   string
	Limit   int
}

// VersionPage answers a VersionSearch.
type VersionPage struct {
	IDs    []string // in order
	Total  int      // including the matches beyond the limit
	Silent []uint32 // the live nodes that did not answer
}

// checkAllReported returns an error if some nodes' matches are missing.
func checkAllReported(silent []uint32) error {
	if len(silent) == 0 {
		return nil
	}
	return fault.New(fault.Unavailable, "nodes %v have not reported their matches: retry once "+
		"they are up, or declared dead", silent)
}

func findVersion(c *route.Call, version int, after string, limit int) VersionPage {
	return route.Service[MatchHosts](c).Find(c, VersionSearch{uint64(version), after, limit})
}

func listMatchesOfVersion(c *route.Call, q *MatchesRequest) (list MatchList, err error) {
	if q.Version < 0 || q.Query != "" || q.Authoritative != nil && !*q.Authoritative {
		return list, invalid("version must be positive, and cannot be combined with other filters")
	}
	page := findVersion(c, q.Version, q.Cursor, q.Limit)
	if err := checkAllReported(page.Silent); err != nil {
		return list, err
	}
	if page.Total > len(page.IDs) {
		list.Cursor = page.IDs[len(page.IDs)-1]
	}
	list.Matches, err = fetchEach(page.IDs,
		func(id string) (LiveMatch, error) { return getLiveMatch(c, &MatchRequest{id}) })
	return list, err
}

// EndMatchesRequest names one authoritative match, or a version of the modules.
type EndMatchesRequest struct {
	Match   string `json:"match_id,omitempty" audit:"target"`
	Version int    `json:"version,omitempty" audit:"detail"`
}

// EndedMatches is the result of one EndMatches request, which ends up to route.PageMax matches.
type EndedMatches struct {
	Ended     int `json:"ended"`
	Remaining int `json:"remaining"` // repeat the request to end them
}

func endMatches(c *route.Call, q *EndMatchesRequest) (r EndedMatches, _ error) {
	if q.Version < 0 || (q.Version == 0) == (q.Match == "") {
		return r, invalid("give either a match id or a positive version")
	}
	if q.Match != "" {
		return EndedMatches{Ended: 1}, endNamedMatch(c, q.Match)
	}
	// A silent node must not keep the other nodes' matches running, so report it only afterwards.
	page := findVersion(c, q.Version, "", route.PageMax)
	ended, err := fetchEach(page.IDs,
		func(id string) (string, error) { return id, endMatch(c, id) })
	if err == nil {
		c.Detail("ended", len(ended))
	}
	c.Unchanged(len(page.IDs)+len(page.Silent) == 0)
	err = cmp.Or(err, checkAllReported(page.Silent))
	return EndedMatches{len(ended), page.Total - len(page.IDs)}, err
}

// endNamedMatch is like endMatch, but has a better error for an unsettled match.
func endNamedMatch(c *route.Call, name string) error {
	err := endMatch(c, name)
	if fault.CodeOf(err) != fault.NotFound {
		return err
	}
	if _, err := getUnsettled(c, name, err); err != nil {
		return err
	}
	return fault.New(fault.FailedPrecondition,
		"the match has already ended, but is unsettled: see 'throng admin unsettled list'")
}

func endMatch(c *route.Call, name string) error {
	id, err := parseAuthoritativeID(name)
	if err != nil {
		return err
	}
	return route.Service[MatchHosts](c).Hosts.Stop(c, id)
}
