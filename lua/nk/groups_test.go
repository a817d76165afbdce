package nk_test

import (
	"testing"

	"github.com/thronggrid/throng/lua/luatest"
)

func TestGroups(t *testing.T) {
	luatest.Run(t, `
		local function refused(text, f, ...)
			local done, err = pcall(f, ...)
			assert(not done and tostring(err):find(text, 1, true), tostring(err))
		end
		local ann = nk.authenticate_custom("ann-0001", "ann")
		local bob = nk.authenticate_custom("bob-0001", "bob")
		local g = nk.group_create(ann, "Red", ann, "no", "We are red.", "red.png", true, {wins = 1}, 5)
		assert(g.name == "Red" and g.creator_id == ann and g.lang_tag == "no" and g.open == true)
		assert(g.description == "We are red." and g.avatar_url == "red.png" and g.metadata.wins == 1)
		assert(g.edge_count == 1 and g.max_count == 5)
		local usual = nk.group_create(bob, "Blue", ann)
		assert(usual.creator_id == ann and nk.groups_get_id({usual.id})[1].creator_id == ann)
		nk.group_update(usual.id, nil, nil, bob)
		assert(nk.groups_get_id({usual.id})[1].creator_id == bob)
		assert(usual.open == false and usual.max_count == 100 and usual.lang_tag == "en")
		refused("Group name is in use", nk.group_create, bob, "Red")
		refused("expects max_count to be >= 1", nk.group_create, bob, "Green", nil, "", "", "", true, {}, 0)

		nk.group_update(g.id, nil, "Rot", nil, "de", nil, nil, false, {wins = 2}, 7)
		g = nk.groups_get_id({g.id, ann})[1]
		assert(g.name == "Rot" and g.lang_tag == "de" and g.open == false and g.metadata.wins == 2)
		assert(g.description == "We are red." and g.max_count == 7)
		nk.group_update(g.id, ann, nil, nil, nil, nil, nil, nil, {wins = 3})
		assert(nk.groups_get_id({g.id})[1].metadata.wins == 3)
		refused("not allowed to update", nk.group_update, g.id, bob, "Bob's")

		local all, cursor = nk.groups_list("ro%")
		assert(#all == 1 and all[1].id == g.id and cursor == nil)
		assert(#nk.groups_list(nil, nil, false) == 2 and #nk.groups_list("", "de", nil, 1) == 1)
		assert(#nk.groups_list(nil, nil, nil, 0) == 0)
		local first, next = nk.groups_list(nil, nil, nil, nil, 1)
		local last = nk.groups_list(nil, nil, nil, nil, 1, next)
		assert(#first == 1 and #last == 1 and first[1].id ~= last[1].id)

		assert(#nk.groups_get_random(1) == 1 and #nk.groups_get_random(5) == 2 and #nk.groups_get_random() == 0)

		nk.group_delete(g.id)
		nk.group_delete(g.id)
		assert(#nk.groups_get_id({g.id}) == 0 and #nk.groups_get_id({}) == 0)
	`)
}

func TestMembers(t *testing.T) {
	luatest.Run(t, `
		local function refused(text, f, ...)
			local done, err = pcall(f, ...)
			assert(not done and tostring(err):find(text, 1, true), tostring(err))
		end
		local ann = nk.authenticate_custom("ann-0001", "ann")
		local bob = nk.authenticate_custom("bob-0001", "bob")
		local cat = nk.authenticate_custom("cat-0001", "cat")
		local g = nk.group_create(ann, "Red").id
		local function state(user)
			for _, m in ipairs(nk.group_users_list(g)) do
				if m.user.user_id == user then return m.state end
			end
			return #nk.group_users_list(g, 100, 4) > 0 and 4 or nil
		end
		nk.group_user_join(g, bob, "bob")
		assert(state(ann) == 0 and state(bob) == 3)
		refused("permission denied", nk.group_users_add, g, {bob}, cat)
		nk.group_users_add(g, {bob}, ann)
		nk.group_users_add(g, {cat})
		assert(state(bob) == 2 and state(cat) == 2)
		nk.group_users_promote(g, {bob})
		assert(state(bob) == 1)
		nk.group_users_promote(g, {cat}, bob)
		nk.group_users_kick(g, {cat}, bob)
		assert(state(cat) == 1, "an admin does not kick another")
		nk.group_users_demote(g, {cat}, ann)
		assert(state(cat) == 2)
		nk.group_users_kick(g, {cat}, bob)
		assert(state(cat) == nil)

		local all, cursor = nk.user_groups_list(bob)
		assert(#all == 1 and cursor == nil and all[1].group.id == g and all[1].state == 1)
		assert(#nk.user_groups_list(bob, 10, 2) == 0)
		refused("expects limit to be 1-100", nk.user_groups_list, bob, 101)

		nk.group_users_ban(g, {bob})
		assert(state(bob) == 4)
		nk.group_user_join(g, cat, "cat")
		nk.group_user_leave(g, cat, "cat")
		assert(#nk.group_users_list(g, 10000) == 1)
		refused("expects username string", nk.group_user_join, g, cat, "")
		refused("Group not found", nk.group_user_join, cat, cat, "cat")
		refused("expects state to be 0-4", nk.group_users_list, g, 10, 5)
	`)
}
