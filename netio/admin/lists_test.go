package admin

import (
	"reflect"
	"testing"

	"github.com/thronggrid/throng/netio/admin/route"
)

// listBounds states what limits each list or map in a reply that is not paged, by type and field.
var listBounds = map[string]string{
	"access.APIKey.scopes":                 "one per scope",
	"access.CreatedKey.scopes":             "one per scope",
	"access.KeyPage.scopes":                "one per scope",
	"access.Me.scopes":                     "one per scope",
	"access.RecoveryCodes.codes":           "a fixed number",
	"access.StaffAccount.scopes":           "one per scope",
	"admin.Cluster.nodes":                  "one per node",
	"admin.Cluster.problems":               "a few per node and shard",
	"admin.Cluster.shards":                 "one per shard",
	"admin.ClusterNode.keys":               "one per kind of secret",
	"admin.ClusterShard.replicas":          "one per node",
	"admin.DifferentSlot.digests":          "one per node",
	"admin.Hot.top":                        "20",
	"admin.Loss.groups":                    "one per shard",
	"admin.Loss.lost":                      "one per node",
	"admin.Loss.survivors":                 "one per node",
	"admin.LostGroup.voters":               "one per node",
	"admin.Modules.modules":                "1,000 Lua modules and one JavaScript bundle",
	"admin.Modules.nodes":                  "one per node",
	"admin.Modules.warnings":               "the mistakes in the deployed code",
	"admin.Moves.failing":                  "one per node",
	"admin.Moves.steps":                    "one per migration phase",
	"admin.Plan.shards":                    "one per shard",
	"admin.TimeRepair.boards":              "one name per scheduled board",
	"admin.TimeRepair.tournaments":         "one name per tournament",
	"admin.Verified.differ":                "one per slot",
	"admin.Verified.missing":               "one per node",
	"authoritative.SharedParts.parts":      "2,000",
	"period.List.periods":                  "one per damaged file",
	"period.Gap.damaged":                   "one per node",
	"period.Gap.intact":                    "one per node",
	"period.Gap.unavailable":               "one per node",
	"share.PartInfo.users":                 "20",
	"develop.Endpoints.endpoints":          "the API methods and the RPC functions in the deployed code",
	"develop.Jobs.missing":                 "one per node",
	"develop.Logs.lines":                   "develop.LogBatchMax per node",
	"develop.Logs.missing":                 "one per node",
	"develop.Logs.nodes":                   "one per node",
	"develop.ScriptFunctions.missing":      "one per node",
	"game.Maintenance.testers":             "maintenance.TestersMax",
	"game.Maintenance.behind":              "one per node",
	"game.FoundWrites.writes":              "twice record.RowsMax",
	"game.FoundGifts.gifts":                "20",
	"game.FoundGift.amounts":               "wallet.CurrenciesMax",
	"game.FoundGift.user_ids":              "gift.UsersMax",
	"game.FoundTouches.touches":            "twice record.RowsMax",
	"game.TouchGaps.gaps":                  "one per crash or overflow in touch.KeptFor",
	"game.RestoredPlayer.objects":          "one player's data",
	"game.RestoredPlayer.scores":           "one player's data",
	"game.RestoredPlayer.purchases":        "one player's data",
	"game.RestoredPlayer.refunds":          "one player's data",
	"game.RestoredPlayer.store_changes":    "one player's data",
	"game.ReviewedRestore.store_changes":   "one player's data",
	"game.StoreChange.products":            "one player's data",
	"game.ReversedWallets.used_currencies": "the request's currencies",
	"game.RestoredPlayer.decisions":        "one player's data",
	"game.ReviewedRestores.players":        "route.PageMax",
	"game.ReviewedRestore.decisions":       "one player's data",
	"game.PaidGoods.goods":                 "one player's data",
	"game.PaidGoods.other_charges":         "one player's data",
	"game.PaidGoods.credited":              "wallet.CurrenciesMax",
	"game.Payment.objects":                 "one player's data",
	"game.Payment.spent":                   "wallet.CurrenciesMax",
	"game.ReversedWallets.skipped":         "route.PageMax",
	"game.ResolvedPlayers.user_ids":        "gift.UsersMax",
	"game.ReversedWallets.wallets":         "route.PageMax",
	"game.ReversedWallet.change":           "wallet.CurrenciesMax",
	"game.ReversedWallet.forgiven":         "wallet.CurrenciesMax",
	"game.ReversedWallets.matched":         "the request's instead",
	"game.ReviewedWallets.wallets":         "route.PageMax",
	"game.ReviewedWallet.sums":             "one player's data",
	"game.ReviewedWallet.forgiven":         "wallet.CurrenciesMax",
	"game.ReviewedWallet.pending":          "wallet.CurrenciesMax",
	"game.RestoredPlayers.players":         "route.PageMax",
	"admin.ModuleVersions.versions":        "module.LogMax",
	"admin.Modules.earlier_versions":       "one for each deploy that still has matches",
	"admin.Modules.rolled_back_matches":    "RolledBackMatchesMax",
	"admin.Modules.stopped_gifts":          "gift.ActiveMax",
	"admin.Modules.stopped_jobs":           "deploy.JobsMax for each node",
	"game.Board.past":                      "leaderboard.PeriodsMax, or ImportedPeriodsMax",
	"game.ChatMessage.earlier":             "revision.UserBytesMax",
	"game.GiftPreview.unknown_rows":        "100",
	"game.ImportedPlayer.skipped":          "one player's data",
	"game.ImportedPlayer.changes":          "one player's data",
	"game.TurnMatch.next":                  "turn.PlayersMax",
	"game.TurnMatch.players":               "turn.PlayersMax",
	"game.LedgerEntry.amounts":             "wallet.CurrenciesMax",
	"game.LiveParty.members":               "party.MembersMax",
	"game.LiveParty.requests":              "party.RequestsMax",
	"game.MatchmakerStats.recent_seconds":  "a fixed number",
	"game.MissedResets.callbacks":          "game.MissedResetsMax",
	"game.Player.logins":                   "account.IdentitiesMax, or ImportedIdentitiesMax",
	"game.PlayerSession.streams":           "session.StreamsMax and FollowedMax",
	"game.WaitingTicket.players":           "party.MembersMax",
	"game.Wallet.balances":                 "wallet.CurrenciesMax",
	"operator.Configuration.settings":      "one per configuration key",
	"operator.DrainPlan.moves":             "one per shard",
	"operator.SlotMap.groups":              "one per slot",
	"operator.Traffic.missing":             "one per node",
	"operator.Traffic.points":              "15 minutes of samples",
}

// TestListsAreBounded keeps a route from returning a list that grows with the game.
func TestListsAreBounded(t *testing.T) {
	seen := map[string]bool{}
	var check func(r *route.Route, of reflect.Type, paged bool)
	check = func(r *route.Route, of reflect.Type, paged bool) {
		for isList(of) || of.Kind() == reflect.Pointer {
			of = of.Elem()
		}
		if of.Kind() != reflect.Struct {
			return
		}
		for _, f := range route.FieldsOf(of) {
			switch name := of.String() + "." + f.Name; {
			case !isList(f.Type) || seen[name]:
			case paged: // the cursor applies only to the reply's first list
				paged = false
			default:
				if seen[name] = true; listBounds[name] == "" {
					t.Errorf("%s returns %s: use route.Page, or state its bound in listBounds", r.Name, name)
				}
			}
			check(r, f.Type, false)
		}
	}
	for _, r := range Routes {
		if r.Operation != nil { // an operation bounds its own reply
			continue
		}
		_, takesLimit := r.Request.FieldByName("Limit")
		_, takesCursor := r.Request.FieldByName("Cursor")
		_, returnsCursor := r.Reply.FieldByName("Cursor")
		check(r, r.Reply, takesLimit && takesCursor && returnsCursor)
	}
	for name := range listBounds {
		if !seen[name] {
			t.Errorf("no route returns %s: remove it from listBounds", name)
		}
	}
}

func isList(t reflect.Type) bool { return t.Kind() == reflect.Slice || t.Kind() == reflect.Map }
