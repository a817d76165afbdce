// Package game declares the admin routes for game data, such as players, storage and leaderboards.
// Each area has its own file. Handlers keep no state: they call operations with a backend's rights,
// after package route has checked the caller's scope.
package game

import "slices"

// Routes lists the routes of all areas.
var Routes = slices.Concat(
	playerRoutes, banRoutes, privacyRoutes, sessionRoutes, walletRoutes, storageRoutes,
	friendRoutes, notificationRoutes, purchaseRoutes,
	groupRoutes, memberRoutes, boardRoutes, scoreRoutes, channelRoutes, messageRoutes,
	matchRoutes, partyRoutes, matchmakerRoutes,
)
