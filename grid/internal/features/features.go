// Package features lists all features of a node. Register new features here.
package features

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/chat/revision"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/core/staff"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/event/custom"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/note"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/recovery"
	"github.com/thronggrid/throng/grid/report"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/tournament"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/grid/wallet"
)

// All lists the features. Snapshots encode their states in this order, so add new ones at the end.
var All = []grid.Feature{
	leaderboard.Feature,
	session.Feature,
	presence.Feature,
	chat.Feature.ArchivedIn(history.Archived),
	account.Feature,
	storage.Feature,
	profile.Feature,
	wallet.Feature,
	notification.Feature,
	friend.Feature,
	match.Feature,
	group.Feature,
	party.Feature,
	directory.Feature,
	function.Feature,
	bundle.Feature,
	index.Feature,
	job.Feature,
	module.Feature,
	custom.Feature,
	authoritative.Feature,
	tournament.Feature,
	turn.Feature,
	matchmaker.Feature,
	bulk.Feature,
	staff.Feature,
	audit.Feature,
	purchase.Feature,
	revision.Feature,
	report.Feature,
	note.Feature,
	recovery.Feature,
	gift.Feature,
}
