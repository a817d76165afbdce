// Package game declares the admin routes for game data, such as players, storage and leaderboards.
// Each area has its own file. Handlers keep no state: they call operations with a backend's rights,
// after package route has checked the caller's scope.
package game

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/netio/admin/route"
	"github.com/thronggrid/throng/netio/operations"
)

// Routes lists the routes of all areas.
var Routes = slices.Concat(
	playerRoutes, banRoutes, privacyRoutes, sessionRoutes, walletRoutes, storageRoutes,
	friendRoutes, notificationRoutes, purchaseRoutes,
	groupRoutes, memberRoutes, boardRoutes, scoreRoutes, channelRoutes, messageRoutes,
	unsettledRoutes,
	matchRoutes, partyRoutes, matchmakerRoutes, turnRoutes, reportRoutes, noteRoutes, giftRoutes,
	maintenanceRoutes, damageRoutes, retentionRoutes, touchRoutes, route.List(ReviewRestores),
	exposedRoutes(),
)

// exposedRoutes derives the routes of the operations that are declared with grid.Admin.
func exposedRoutes() (all []*route.Route) {
	for _, o := range jsonform.Exposed(slot.Ops(new(grid.Services)), grid.Admin, jsonform.Quoted) {
		doc := operations.Summary(o.Name, operations.Comments()[o.Name])
		all = append(all, route.Of(o, doc, redactEvidence))
	}
	return all
}
