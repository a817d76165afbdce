package hook

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/tournament"
)

// served is a binary protocol request that has succeeded.
type served struct {
	*grid.Caller
	request []byte
	asked   tree // the request as hooks see it, without its envelope
}

// replier converts an operation's reply to Nakama's form. Nakama fields for which the reply has no
// data are omitted.
type replier func(s *served, in *pack.Cursor) (tree, error)

func replyOf[R any](decode func(*pack.Cursor) (R, error), show func(*served, *R) tree) replier {
	return func(s *served, in *pack.Cursor) (tree, error) {
		r, err := decode(in)
		if err != nil {
			return nil, err
		}
		return show(s, &r), nil
	}
}

var submitReply = replyOf(leaderboard.Submit.Decode,
	func(s *served, r *leaderboard.SubmitReply) tree {
		return tree{"leaderboard_id": s.asked["leaderboard_id"], "owner_id": s.User.String(),
			"username": s.Username, "score": longOf(r.Score), "subscore": longOf(r.Subscore)}
	})

func recordsReply(name string) replier {
	return replyOf(leaderboard.Page.Decode, func(s *served, r *leaderboard.PageReply) tree {
		return tree{"rank_count": longOf(int64(r.Total)),
			name: each(r.Records, func(r *leaderboard.Record) tree { return recordOf(s, 0, r) })}
	})
}

func recordOf(s *served, expiry int64, r *leaderboard.Record) tree {
	board := as[string](cmp.Or(s.asked["leaderboard_id"], s.asked["tournament_id"]))
	return treeOf(nakama.NewLeaderboardRecord(nakama.Period{Board: board, Expiry: expiry}, r),
		"display_name", "max_num_score")
}

var recordReply = replyOf(leaderboard.Write.Decode,
	func(s *served, r *leaderboard.WriteReply) tree {
		return recordOf(s, r.End, &r.Record)
	})

func pageTree(name string, next []byte, items any) tree {
	return tree{name: items, "cursor": alias.OfCursor(next)}
}

// withUserID converts an entry of a friend or member list for an after hook. The entry's user
// object contains only the ID, because the binary reply has no profile.
func withUserID(entry any, id grid.ID) tree {
	t := treeOf(entry, "user")
	t["user"] = tree{"id": id.String()}
	return t
}

var accountReply = replyOf(account.Find.Decode, func(_ *served, r *account.FindReply) tree {
	u := profile.User{ID: r.User, Names: r.Names, Created: r.Created,
		Social: account.SocialIDsOf(r.Identities)}
	x := &account.Account{Identities: r.Identities}
	return treeOf(nakama.NewAccount(nakama.NewUser(&u), x, nil),
		"wallet", "metadata", "online", "edge_count", "update_time")
})

var usersReply = replyOf(profile.Get.Decode, func(_ *served, r *profile.GetReply) tree {
	return tree{"users": treesOf(r.Users, nakama.NewUser, "online", "edge_count")}
})

var notificationsReply = replyOf(notification.List.Decode,
	func(_ *served, r *notification.ListReply) tree {
		return tree{"cacheable_cursor": alias.OfCursor(r.Next),
			"notifications": each(r.Notifications, func(n *notification.Notification) tree {
				t := treeOf(nakama.NewNotification(n))
				t["sender_id"] = n.Sender.String() // use the zero UUID, not "", for the server
				return t
			})}
	})

var acksReply = replyOf(storage.Write.Decode, func(s *served, r *storage.WriteReply) tree {
	objects := as[[]any](s.asked["objects"])
	acks := r.Acks[:min(len(r.Acks), len(objects))]
	return tree{"acks": each(acks, func(a *storage.Ack) tree {
		o := as[tree](objects[0])
		objects = objects[1:]
		return treeOf(nakama.NewStorageObjectAck(&storage.Object{Owner: s.User,
			Collection: as[string](o["collection"]), Key: as[string](o["key"])}, a))
	})}
})

var objectsReply = replyOf(storage.Read.Decode, func(_ *served, r *storage.ReadReply) tree {
	return tree{"objects": treesOf(r.Objects, nakama.NewStorageObject)}
})

var objectPageReply = replyOf(storage.List.Decode, func(_ *served, r *storage.ListReply) tree {
	return pageTree("objects", r.Next, treesOf(r.Objects, nakama.NewStorageObject))
})

var friendsReply = replyOf(friend.List.Decode, func(_ *served, r *friend.ListReply) tree {
	return pageTree("friends", r.Next, each(r.Entries, func(e *friend.Entry) tree {
		return withUserID(nakama.NewFriend(e, nakama.User{}), e.User)
	}))
})

var acquaintancesReply = replyOf(friend.OfFriends.Decode,
	func(_ *served, r *friend.OfFriendsReply) tree {
		return pageTree("friends_of_friends", r.Next,
			each(r.All, func(e *friend.Acquaintance) tree {
				return withUserID(nakama.NewFriendOfFriend(e, nakama.User{}), e.User)
			}))
	})

var groupReply = replyOf(group.Create.Decode, func(_ *served, r *group.CreateReply) tree {
	return treeOf(nakama.NewGroup(&r.Group))
})

var groupsReply = replyOf(group.List.Decode, func(_ *served, r *group.ListReply) tree {
	return pageTree("groups", r.Next, treesOf(r.Groups, nakama.NewGroup))
})

var membersReply = replyOf(group.ListMembers.Decode, func(_ *served, r *group.MembersReply) tree {
	return pageTree("group_users", r.Next, each(r.Members, func(e *group.Standing) tree {
		return withUserID(nakama.NewGroupUser(e, nakama.User{}), e.User)
	}))
})

var userGroupsReply = replyOf(group.Places.Decode, func(_ *served, r *group.PlacesReply) tree {
	return pageTree("user_groups", r.Next, treesOf(r.Places, nakama.NewUserGroup))
})

var tournamentsReply = replyOf(tournament.List.Decode, func(_ *served, r *tournament.Page) tree {
	return pageTree("tournaments", r.Next, treesOf(r.Tournaments, nakama.NewTournament))
})
