package hook

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/event/custom"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/tournament"
)

// views returns all mappings from binary operations to Nakama requests. If an operation has several
// mappings, the first that matches the request is used.
func views() []view {
	return slices.Concat(accountViews(), boardViews(), channelViews(), statusViews(), matchViews(),
		partyViews(), ticketViews(), []view{
			{kind: storage.KindWrite, name: "WriteStorageObjects", reply: acksReply},
			{kind: storage.KindRead, name: "ReadStorageObjects", reply: objectsReply},
			{kind: storage.KindDelete, name: "DeleteStorageObjects"},
			{kind: storage.KindList, name: "ListStorageObjects", reply: objectPageReply},

			{kind: friend.KindAdd, name: "AddFriends"},
			{kind: friend.KindRemove, name: "DeleteFriends"},
			{kind: friend.KindBlock, name: "BlockFriends"},
			{kind: friend.KindList, name: "ListFriends", reply: friendsReply},
			{kind: friend.OfFriends.Kind, name: "ListFriendsOfFriends", reply: acquaintancesReply},

			{kind: group.KindCreate, name: "CreateGroup", reply: groupReply},
			{kind: group.KindUpdate, name: "UpdateGroup"},
			{kind: group.KindDelete, name: "DeleteGroup"},
			{kind: group.KindJoin, name: "JoinGroup"},
			{kind: group.KindLeave, name: "LeaveGroup"},
			{kind: group.KindAdd, name: "AddGroupUsers"},
			{kind: group.KindKick, name: "KickGroupUsers"},
			{kind: group.KindBan, name: "BanGroupUsers"},
			{kind: group.KindRank, name: "PromoteGroupUsers", when: promotes},
			{kind: group.KindRank, name: "DemoteGroupUsers"},
			{kind: group.KindList, name: "ListGroups", reply: groupsReply},
			{kind: group.ListMembers.Kind, name: "ListGroupUsers", reply: membersReply},
			{kind: group.Places.Kind, name: "ListUserGroups", reply: userGroupsReply},

			{kind: notification.KindList, name: "ListNotifications", reply: notificationsReply},
			{kind: notification.KindDelete, name: "DeleteNotifications"},
			{kind: custom.KindPublish, name: "Event", irregular: byName{
				"Properties": at("properties", asPairs), "Timestamp": at("timestamp", asTime)}},
		})
}

func accountViews() []view {
	all := []view{
		{kind: account.Find.Kind, name: "GetAccount", reply: accountReply},
		{kind: account.Delete.Kind, name: "DeleteAccount"},
		{kind: account.LogoutAll.Kind, name: "SessionLogout"},
		{kind: account.Rename.Kind, name: "UpdateAccount",
			irregular: byName{"Name": at("username", required(asText))}},
		{kind: account.DisplayName.Kind, name: "UpdateAccount",
			irregular: byName{"Name": at("display_name", required(asText))}},
		{kind: profile.KindUpdate, name: "UpdateAccount"},
		{kind: profile.KindGet, name: "GetUsers", reply: usersReply},
	}
	for _, p := range [][3]string{{account.Custom, "Custom", "id"},
		{account.Device, "Device", "id"}, {account.Email, "Email", "email"}} {
		when := func(_ *grid.Caller, in pack.Cursor) bool {
			in.Skip()
			return string(in.String()) == p[0]
		}
		all = append(all,
			view{kind: account.Link.Kind, name: "Link" + p[1], when: when,
				irregular: byName{"ID": at(p[2], asText)}},
			view{kind: account.Unlink.Kind, name: "Unlink" + p[1], when: when,
				irregular: byName{"ID": at(p[2], maybe(asText))}})
	}
	return all
}

// boardViews also covers tournaments, whose records are read with the leaderboard operations.
func boardViews() []view {
	const limitDefault = 10
	page := byName{"Limit": at("limit", asNumber(limitDefault))}
	// Nakama numbers score operators from 1, and the binary protocol from 0.
	write := byName{"Override": at("record.operator", maybe(simple(
		func(in *pack.Cursor) int64 { return in.Int() + 1 },
		func(b []byte, n int64) []byte { return pack.AppendInt(b, n-1) })))}
	return []view{
		{kind: leaderboard.KindSubmit, name: "WriteLeaderboardRecord", reply: submitReply},
		{kind: leaderboard.KindWrite, name: "WriteLeaderboardRecord", reply: recordReply,
			irregular: write},
		{kind: leaderboard.KindRemove, name: "DeleteLeaderboardRecord"},
		{kind: leaderboard.KindPage, name: "ListLeaderboardRecords",
			reply: recordsReply("records"), irregular: page},
		{kind: leaderboard.KindOwners, name: "ListLeaderboardRecords",
			reply: recordsReply("owner_records")},
		{kind: leaderboard.KindAround, name: "ListLeaderboardRecordsAroundOwner",
			reply: recordsReply("records"), irregular: page},

		{kind: leaderboard.KindJoin, name: "JoinTournament"},
		{kind: leaderboard.KindAttempt, name: "WriteTournamentRecord", reply: recordReply,
			irregular: write},
		{kind: leaderboard.KindSubmitAttempt, name: "WriteTournamentRecord", reply: recordReply,
			irregular: write},
		{kind: leaderboard.KindWithdraw, name: "DeleteTournamentRecord"},
		{kind: tournament.KindList, name: "ListTournaments", reply: tournamentsReply,
			irregular: byName{"EndsBy": at("end_time", asEnd)}},
	}
}

// promotes chooses between the promote and demote hooks. If the request sets a specific rank, the
// users' current ranks are unknown here, so any rank above Member counts as a promotion.
func promotes(_ *grid.Caller, in pack.Cursor) bool {
	in.Skip()
	in.Skip()
	if in.Nil() {
		return in.Bool()
	}
	return in.Int() != int64(group.Member.Number())
}
