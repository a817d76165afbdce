package nk_test

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/lua/luatest"
)

func TestMatches(t *testing.T) {
	w := luatest.New(t, luatest.Function(refused+`
		local all = nk.match_list(10)
		assert(#all == 1 and all[1].match_id == payload and all[1].size == 2 and all[1].authoritative == false)
		assert(#nk.match_list(10, false, nil, 2, 2) == 1 and #nk.match_list(10, nil, nil, 3) == 0)
		assert(#nk.match_list(10, true) == 0 and #nk.match_list(10, nil, "cave") == 0)
		assert(#nk.match_list(10, nil, nil, 0, 0) == 0 and #nk.match_list(0) == 0)
		assert(nk.match_get(payload).size == 2)
		assert(nk.match_get(payload .. "node") == nil and nk.match_get(nk.uuid_v4() .. ".") == nil)
		refused("match id invalid", nk.match_get, "none")`))
	id := grid.ID{7}
	for i, name := range []string{"ann", "bob"} {
		c := w.Connect(grid.UserID("custom", name), uint64(1+i))
		_, err := call.Do(t.Context(), w.Calls, grid.Caller{Server: true}, session.Join,
			&session.JoinRequest{User: c.User, Key: string(grid.AppendKey(nil, grid.StreamMatch, id[:]))})
		if err != nil {
			t.Fatal(err)
		}
	}
	w.Call("test", id.String()+".")
}

func TestParties(t *testing.T) {
	w := luatest.New(t, luatest.Function(refused+`
		local all, cursor = nk.party_list(1, nil, false)
		assert(#all == 1 and #nk.party_list(5, nil, false, "", cursor) == 1)
		all, cursor = nk.party_list(5, true, false, "+label.map:cave")
		assert(#all == 1 and all[1].open and all[1].max_size == 4 and all[1].maxSize == 4 and cursor == nil)
		assert(nk.json_decode(all[1].label).map == "cave" and all[1].party_id:find("%.nakama1$"))
		assert(#nk.party_list(5, false, false, "+label.map:cave") == 0)
		refused("expects limit to be 1-100", nk.party_list, 0)`))
	for i, label := range []string{`{"map": "cave"}`, `{"map": "hill"}`} {
		c := w.Connect(grid.UserID("custom", label), uint64(1+i))
		_, err := call.Do(t.Context(), w.Calls, *c, party.Create, &party.SettingsRequest{Party: grid.ID{byte(1 + i)},
			Open: true, Size: 4, Label: label})
		if err != nil {
			t.Fatal(err)
		}
	}
	w.Call("test", "")
}

func TestStatusFollow(t *testing.T) {
	w := luatest.New(t, luatest.Function(refused+`
		local function follows(user)
			local p = nk.stream_user_get(context.user_id, context.session_id, {mode = 1, subject = user})
			return p and p.hidden
		end
		nk.status_follow(context.session_id, {payload, context.user_id})
		assert(follows(payload) and not follows(context.user_id))
		nk.status_unfollow(context.session_id, {payload})
		assert(not follows(payload))
		nk.status_follow(nk.uuid_v4(), {payload})
		refused("expects each user id", nk.status_follow, context.session_id, {"none"})`))
	w.CallAs(w.Connect(grid.UserID("custom", "ann"), 1), "test", grid.UserID("custom", "bob").String())
}

func TestSecureRandomBytes(t *testing.T) {
	luatest.Run(t, refused+`
		assert(#nk.secure_random_bytes(1) == 1 and #nk.secure_random_bytes(1000) == 1000)
		assert(nk.secure_random_bytes(16) ~= nk.secure_random_bytes(16))
		refused("count must be 1-1000", nk.secure_random_bytes, 0)`)
}
