package maintenance

import (
	"cmp"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin/game"
)

// During an upgrade, these commands also run against nodes of 0.7.0. Such a node clears whatever a
// request omits, and closes the game now if the request has no start.

// spellOut adds the details of an existing closure that q does not give.
func spellOut(q game.CloseRequest, old game.Maintenance) *game.CloseRequest {
	q.Message = cmp.Or(q.Message, &old.Message)
	q.GraceSeconds = cmp.Or(q.GraceSeconds, old.GraceSeconds)
	if q.Ends.IsZero() && old.Ends.After(q.Starts) {
		q.Ends = old.Ends
	}
	if q.Testers == nil {
		testers := []string{}
		for _, user := range old.Testers {
			testers = append(testers, grid.ID(user).String())
		}
		q.Testers = &testers
	}
	return &q
}

// refusesNow reports whether err is the answer of 0.7.0 to CloseRequest.Now.
func refusesNow(err error) bool {
	return err != nil && strings.Contains(err.Error(), `unknown field "now"`)
}

// refusesNone reports whether err is the answer of 0.7.0 to the minimum version "none".
func refusesNone(err error) bool {
	return err != nil && strings.Contains(err.Error(), `the version is "none"`)
}
