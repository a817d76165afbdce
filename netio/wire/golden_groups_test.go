package wire

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/group"
)

// groupVectors returns the test vectors for group requests and their replies.
func groupVectors(w *world) goldens {
	accounts := account.Client{Calls: calls{world: w}}
	for _, r := range []account.Registration{
		{Provider: ProviderCustom, ID: "player-0001", Name: "alice"},
		{Provider: ProviderDevice, ID: "a-device-0001", Name: "bob"},
	} {
		if _, _, err := accounts.Login(w.Context(), r, true); err != nil {
			w.Fatal(err)
		}
	}
	all, id := goldens{}, grid.ID([]byte("id of the group."))
	ask := func(name, what string, c *grid.Caller, kind grid.Kind, r request, request, reply []string) {
		w.ask(all, name, what, c, readOf(kind, grid.Leader, uint32(kind), r), request, reply)
	}
	users := names("group", "users")
	of := &group.UsersRequest{Group: id, Users: []grid.ID{w.bob.User}}

	ask("group_create", "a player creates a closed group", &w.alice, group.KindCreate,
		&group.CreateRequest{ID: id, Name: "Owls", Language: "no", Most: 50},
		names("id", "user", "name", "description", "language", "avatar_url", "metadata", "open", "most"),
		names("group"))
	ask("group_update", "a superadmin describes a group", &w.alice, group.KindUpdate,
		&group.UpdateRequest{Group: id, Description: new("Awake at night")},
		names("group", "name", "description", "language", "avatar_url", "metadata", "open", "most"), nil)
	ask("group_join", "a player asks to join a closed group", &w.bob, group.KindJoin,
		&group.OneRequest{Group: id}, names("group", "user"), nil)
	ask("group_add", "the player is taken in", &w.alice, group.KindAdd, of, users, nil)
	ask("group_rank", "a member becomes an admin", &w.alice, group.KindRank,
		&group.RankRequest{Group: id, Users: of.Users, State: group.Admin}, names("group", "users", "state", "up"), nil)

	ask("group_list", "groups in Norwegian that are not open", &w.bob, group.KindList,
		&group.ListRequest{Language: "no", Open: new(false), Limit: 1},
		names("name", "language", "open", "members", "limit", "cursor"), names("groups", "next"))
	ask("group_get", "two groups by their ids, of which there is one", &w.bob, group.KindGet,
		&group.GetRequest{Groups: []grid.ID{id, {1}}}, names("groups"), names("groups", "next"))
	ask("group_members", "the first member of a group, who is its superadmin", &w.bob, group.KindMembers,
		&group.MembersRequest{Group: id, Limit: 1}, names("group", "state", "limit", "cursor"),
		names("members", "next"))
	ask("group_places", "the groups of which a player is an admin", &w.bob, group.KindPlaces,
		&group.PlacesRequest{State: group.Admin}, names("user", "state", "limit", "cursor"), names("places", "next"))

	ask("group_ban", "a player is banned", &w.alice, group.KindBan, of, users, nil)
	ask("group_kick", "the ban is lifted", &w.alice, group.KindKick, of, users, nil)
	ask("group_leave", "the backend takes a player out of a group that he is not in: nothing happens",
		&w.server, group.KindLeave, &group.OneRequest{Group: id, User: w.bob.User}, names("group", "user"), nil)
	ask("group_delete", "a superadmin deletes a group", &w.alice, group.KindDelete,
		&group.DeleteRequest{Group: id}, names("group"), names("deleted"))
	return all
}
