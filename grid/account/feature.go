package account

import "github.com/thronggrid/throng/grid"

// Feature declares the account feature.
var Feature = grid.Feature{
	Kinds:  0x0500,
	Scopes: "players",
	Events: events,
	Since:  2,
	Lacks:  unknownCommandPrefix,
	Ops:    operations,
	Internal: []grid.Op{
		{Kind: KindHold, Name: "account.hold", Write: true},
		{Kind: KindSettle, Name: "account.settle", Write: true},
		{Kind: KindAsk, Name: "account.ask", Write: true},
		{Kind: KindCreate, Name: "account.create", Write: true, Enters: true},
		{Kind: KindSpend, Name: "account.spend", Write: true, Enters: true, Since: SocialLevel},
		{Kind: KindSetName, Name: "account.set_name", Write: true},
		{Kind: KindSetDisplayName, Name: "account.set_display_name", Write: true},
		{Kind: KindSetShadowed, Name: "account.set_shadowed", Write: true},
		{Kind: KindAddIdentity, Name: "account.add_identity", Write: true},
		{Kind: KindRemoveIdentity, Name: "account.remove_identity", Write: true, Frees: true},
		{Kind: KindEndLogins, Name: "account.end_logins", Write: true, Frees: true},
		{Kind: KindSetBanned, Name: "account.set_banned", Write: true, Frees: true},
		{Kind: kindSanction, Name: "account.sanction", Write: true, Frees: true, Idempotent: true,
			Since: sanctionLevel},
		{Kind: KindRemove, Name: "account.remove", Write: true, Frees: true},
		{Kind: KindEndOthers, Name: "account.end_others", Write: true, Idempotent: true,
			Enters: true},
		{Kind: kindImport, Name: "account.import", Write: true, Idempotent: true, Since: 3},
		{Kind: kindDisplace, Name: "account.displace", Write: true, Since: 3},
		{Kind: kindRehash, Name: "account.rehash", Write: true, Idempotent: true, Since: 3},
		{Kind: kindSetMuted, Name: "account.set_muted", Write: true, Frees: true,
			Since: SupportLevel},
		{Kind: kindConfirm, Name: "account.confirm", Write: true, Since: SupportLevel},
		{Kind: kindReclaim, Name: "account.reclaim", Write: true, Since: grid.GrantLevel},
		{Kind: kindTakeIdentity, Name: "account.take_identity", Write: true, Since: SupportLevel},
		{Kind: kindRecreate, Name: "account.recreate", Write: true, Since: SupportLevel},
	},
	State:  grid.StateOf(New, Decode),
	Things: [2]string{"accounts", "names"},
}
