package nakama

import "slices"

// Methods is the table of all API calls. It must not be modified. An invalid entry causes a panic
// when the program starts.
var Methods = mustBeValid(slices.Concat(
	loginMethods, sessionMethods, accountMethods, linkMethods, userMethods, socialMethods,
	gameProviderMethods,
	friendMethods, groupMethods, memberMethods, channelMethods, notificationMethods,
	leaderboardMethods, tournamentMethods, storageMethods, matchMethods, eventMethods,
	purchaseMethods, subscriptionMethods, purchaseProviderMethods,
))
