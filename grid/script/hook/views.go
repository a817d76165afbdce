package hook

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/storage"
)

// views returns all mappings from binary operations to Nakama requests. If an operation has several
// mappings, the first that matches the request is used.
func views() []view {
	return slices.Concat(accountViews(), boardViews(), storageViews(), friendViews(), groupViews(),
		channelViews(), statusViews(), matchViews(), partyViews(), eventViews(),
		tournamentViews(), ticketViews())
}

func fields(all ...field) []field { return all }

func accountViews() []view {
	user := field{} // hooks do not see the user field, since players act only on themselves
	change := func(name string) field { return at(name, maybe(asText)) }
	all := []view{
		{account.Find.Kind, "GetAccount", nil, accountReply, nil},
		{kind: account.Delete.Kind, name: "DeleteAccount"},
		{kind: account.LogoutAll.Kind, name: "SessionLogout"},
		{kind: account.Rename.Kind, name: "UpdateAccount",
			fields: fields(user, at("username", required(asText)))},
		{kind: account.DisplayName.Kind, name: "UpdateAccount",
			fields: fields(user, at("display_name", required(asText)))},
		{kind: profile.KindUpdate, name: "UpdateAccount", fields: fields(user,
			change("avatar_url"), change("lang_tag"), change("location"), change("timezone"))},
		{profile.KindGet, "GetUsers",
			fields(at("ids", asList(asID)), at("usernames", asList(asText))),
			usersReply, nil},
		{notification.KindList, "ListNotifications", fields(user, at("limit", asNumber(0)),
			at("cacheable_cursor", asCursor)), notificationsReply, nil},
		{kind: notification.KindDelete, name: "DeleteNotifications",
			fields: fields(user, at("ids", asList(asID)))},
	}
	for _, p := range [][3]string{{account.Custom, "Custom", "id"},
		{account.Device, "Device", "id"}, {account.Email, "Email", "email"}} {
		when := func(_ *grid.Caller, in pack.Cursor) bool {
			in.Skip()
			return string(in.String()) == p[0]
		}
		all = append(all,
			view{account.Link.Kind, "Link" + p[1],
				fields(user, field{}, at(p[2], asText), change("password")), nil, when},
			view{account.Unlink.Kind, "Unlink" + p[1],
				fields(user, field{}, change(p[2])), nil, when})
	}
	return all
}

// scoreOf describes how hooks see the first four fields of a binary score submission.
func scoreOf(board field) []field {
	return fields(board, field{}, at("record.score", asNumber(0)),
		at("record.subscore", asNumber(0)))
}

// writeOf describes how hooks see the fields of a leaderboard.WriteRequest.
func writeOf(board field) []field {
	// Nakama numbers score operators from 1, and the binary protocol from 0.
	operator := maybe(simple(func(in *pack.Cursor) int64 { return in.Int() + 1 },
		func(b []byte, n int64) []byte { return pack.AppendInt(b, n-1) }))
	return append(scoreOf(board), at("record.metadata", maybe(asText)),
		at("record.operator", operator))
}

func boardViews() []view {
	const limitDefault = 10
	board, period := at("leaderboard_id", asText), at("expiry", asNumber(0))
	limit := at("limit", asNumber(limitDefault))
	return []view{
		{leaderboard.KindSubmit, "WriteLeaderboardRecord",
			append(scoreOf(board), at("record.metadata", asText)), submitReply, nil},
		{leaderboard.KindWrite, "WriteLeaderboardRecord", writeOf(board), recordReply, nil},
		{kind: leaderboard.KindRemove, name: "DeleteLeaderboardRecord", fields: fields(board)},
		{leaderboard.KindPage, "ListLeaderboardRecords",
			fields(board, field{}, limit, period), recordsReply("records"), nil},
		{leaderboard.KindOwners, "ListLeaderboardRecords",
			fields(board, at("owner_ids", asList(asID)), period),
			recordsReply("owner_records"), nil},
		{leaderboard.KindAround, "ListLeaderboardRecordsAroundOwner",
			fields(board, at("owner_id", asID), limit, period), recordsReply("records"), nil},
	}
}

func storageViews() []view {
	collection, key := at("collection", asText), at("key", asText)
	version, owner := at("version", asText), at("user_id", asID)
	const byOwner = 1
	return []view{
		{storage.KindWrite, "WriteStorageObjects", fields(at("objects", asList(asArray(
			collection, key, field{}, at("value", asText), version,
			at("permission_read", asNumber(byOwner)), at("permission_write", asNumber(byOwner)))))),
			acksReply, nil},
		{storage.KindRead, "ReadStorageObjects",
			fields(at("object_ids", asList(asArray(collection, key, owner, version)))),
			objectsReply, nil},
		{kind: storage.KindDelete, name: "DeleteStorageObjects",
			fields: fields(at("object_ids", asList(asArray(collection, key, field{}, version))))},
		{storage.KindList, "ListStorageObjects",
			fields(collection, owner, at("limit", asNumber(0)), at("cursor", asCursor)),
			objectPageReply, nil},
	}
}

// pageOf describes how hooks see a paginated request that filters by friendship or membership
// state. The argument describes the request's first field.
func pageOf(first field) []field {
	return fields(first, at("state", maybe(asNumber(-1))), at("limit", asNumber(0)),
		at("cursor", asCursor))
}

func friendViews() []view {
	user := fields(field{}, at("ids", asList(asID)), at("usernames", asList(asText)))
	return []view{
		{kind: friend.KindAdd, name: "AddFriends", fields: append(user, at("metadata", asText))},
		{kind: friend.KindRemove, name: "DeleteFriends", fields: user},
		{kind: friend.KindBlock, name: "BlockFriends", fields: user},
		{friend.KindList, "ListFriends", pageOf(field{}), friendsReply, nil},
		{friend.OfFriends.Kind, "ListFriendsOfFriends",
			fields(field{}, at("limit", asNumber(0)), at("cursor", asCursor)),
			acquaintancesReply, nil},
	}
}

func groupViews() []view {
	id := at("group_id", asID)
	users := fields(id, at("user_ids", asList(asID)))
	texts := func(c codec) []field {
		return fields(at("name", c), at("description", c), at("lang_tag", c), at("avatar_url", c),
			field{})
	}
	// Choose between the promote and demote hooks. If the request sets a specific rank, the users'
	// current ranks are unknown here, so any rank above Member counts as a promotion.
	up := func(_ *grid.Caller, in pack.Cursor) bool {
		in.Skip()
		in.Skip()
		if in.Nil() {
			return in.Bool()
		}
		return in.Int() != int64(group.Member.Number())
	}
	return []view{
		{group.KindCreate, "CreateGroup", slices.Concat(fields(field{}, field{}), texts(asText),
			fields(at("open", asBool), at("max_count", asNumber(0)))), groupReply, nil},
		{kind: group.KindUpdate, name: "UpdateGroup", fields: slices.Concat(
			fields(id), texts(maybe(asText)), fields(at("open", maybe(asBool))))},
		{kind: group.KindDelete, name: "DeleteGroup", fields: fields(id)},
		{kind: group.KindJoin, name: "JoinGroup", fields: fields(id)},
		{kind: group.KindLeave, name: "LeaveGroup", fields: fields(id)},
		{kind: group.KindAdd, name: "AddGroupUsers", fields: users},
		{kind: group.KindKick, name: "KickGroupUsers", fields: users},
		{kind: group.KindBan, name: "BanGroupUsers", fields: users},
		{kind: group.KindRank, name: "PromoteGroupUsers", fields: users, when: up},
		{kind: group.KindRank, name: "DemoteGroupUsers", fields: users},
		{group.KindList, "ListGroups", fields(at("name", asText), at("lang_tag", asText),
			at("open", maybe(asBool)), at("members", asNumber(0)), at("limit", asNumber(0)),
			at("cursor", asCursor)), groupsReply, nil},
		{group.ListMembers.Kind, "ListGroupUsers", pageOf(id), membersReply, nil},
		{group.Places.Kind, "ListUserGroups", pageOf(at("user_id", asID)),
			userGroupsReply, nil},
	}
}
