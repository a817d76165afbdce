package account

import (
	"github.com/thronggrid/throng/grid/account/deletions"
	"github.com/thronggrid/throng/grid/event"
)

// The account event types. Events never include a device id, custom id or e-mail address, because
// players log in with these.
var (
	accountCreated = event.NewType("account.created", "user username provider",
		"an account was created by a login with this provider")
	accountRenamed = event.NewType("account.renamed", "user username display_name",
		"the username or display name changed")
	accountLinked = event.NewType("account.linked", "user provider",
		"a login identity was linked, or its password was set")
	accountUnlinked = event.NewType("account.unlinked", "user provider",
		"a login identity was unlinked")
	accountBanned = event.NewType("account.banned", "user banned",
		"a ban was set, or lifted")
	accountShadowed = event.NewType("account.shadowed", "user shadowed",
		"a shadow ban was set, or lifted")
	accountMuted    = event.NewType("account.muted", "user muted", "a mute was set, or has ended")
	accountVerified = event.NewType("account.verified", "user",
		"the player has entered a code that was sent to the account's e-mail address")

	events = []*event.Type{accountCreated, accountRenamed, accountLinked, accountUnlinked,
		accountBanned, accountShadowed, accountMuted, accountVerified, deletions.Event}
)
