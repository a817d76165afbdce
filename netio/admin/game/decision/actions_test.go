package decision_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/game/decision"
)

// notDecisions lists the changes that are not decisions about objects or scores. A name that ends
// with a dot stands for its whole area.
var notDecisions = strings.Fields(`
	checkpoint. cluster. friend. gift. group. key. log_level. login. maintenance. match. me. message.
	modules. node. note. notification. party. purchase. recovery. report. reshard. session. shard.
	staff. time. unsettled. wallet.

	account.ban account.display_name account.link account.logout account.move_login account.mute
	account.rename account.shadow account.unlink
	player.ban player.link player.logout player.move_login player.mute player.remove_messages
	player.shadow player.unban player.unlink player.unshadow player.update
	board.create board.keep board.ranks import.resets period.abandon period.restore retention.set
	board.release tournament.add_attempts tournament.create tournament.edit tournament.join
	JoinTournament ReadStorageObjects

	explorer.call score.restore storage.restore`)

// changes returns the audit log's names for the changes that staff can make.
func changes() (names []string) {
	for _, r := range admin.Routes {
		if r.Changes && r.Operation == nil {
			names = append(names, r.Name)
		}
	}
	// The operations of other features change only their own data.
	areas := []string{"account", "board", "bundle", "storage", "tournament"}
	for _, op := range slot.Ops(new(grid.Services)) {
		area, _, _ := strings.Cut(op.Name, ".")
		if op.Mutates() && slices.Contains(areas, area) {
			names = append(names, op.Name)
		}
	}
	for _, m := range nakama.Methods {
		for _, start := range []string{"/v2/storage", "/v2/leaderboard", "/v2/tournament"} {
			if strings.Contains(m.Route, " "+start) && !strings.HasPrefix(m.Route, "GET ") {
				names = append(names, m.Name)
			}
		}
		if m.Route == "DELETE /v2/account" {
			names = append(names, m.Name)
		}
	}
	return names
}

// TestEveryChangeIsClassified keeps a restore from undoing a new kind of decision unnoticed.
func TestEveryChangeIsClassified(t *testing.T) {
	for _, name := range changes() {
		area, _, _ := strings.Cut(name, ".")
		exempt := slices.Contains(notDecisions, name) || slices.Contains(notDecisions, area+".")
		if decision.IsListed(name) == exempt {
			t.Errorf("list %s in actions if it changes objects or scores, and otherwise in notDecisions", name)
		}
	}
}
