package nk_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/lua/luatest"
)

func TestStreams(t *testing.T) {
	w := luatest.New(t, luatest.Function(`
		local user, session = context.user_id, context.session_id
		local news = {mode = 123, label = "news"}
		assert(nk.stream_count(news) == 0 and #nk.stream_user_list(news) == 0)
		assert(nk.stream_user_get(user, session, news) == nil)
		assert(nk.stream_user_join(user, session, news, false, true, "reads") == true)
		assert(nk.stream_user_join(user, session, news, false, true, "reads") == false)
		assert(nk.stream_count(news) == 1)
		local p = nk.stream_user_list(news)[1]
		assert(p.user_id == user and p.session_id == session and p.status == "reads")
		assert(p.persistence and not p.hidden and #nk.stream_user_list(news, true, false) == 0)

		nk.stream_user_update(user, session, news, false, false)
		p = nk.stream_user_get(user, session, news)
		assert(p.status == "" and not p.persistence and not p.hidden)
		nk.stream_user_update(user, session, news, true)
		assert(nk.stream_user_get(user, session, news).hidden and nk.stream_count(news) == 1)
		assert(nk.stream_user_list(news)[1].hidden and #nk.stream_user_list(news, false) == 0)
		nk.stream_user_leave(user, session, news)
		nk.stream_user_leave(user, session, news)
		assert(nk.stream_user_get(user, session, news) == nil)

		local deep = {mode = 9, subject = user, subcontext = session, label = "a.b"}
		nk.stream_user_join(user, session, deep)
		assert(nk.stream_count({mode = 9, subject = user, label = "a.b"}) == 0)
		nk.stream_user_kick(nk.stream_user_list(deep), deep)
		assert(nk.stream_count(deep) == 0)
		nk.stream_user_join(user, session, deep)
		nk.stream_close(deep)
		assert(nk.stream_count(deep) == 0)

		local sessions = nk.stream_user_list({mode = 0, subject = user})
		assert(#sessions == 1 and sessions[1].session_id == session)

		local function refused(why, f, ...)
			local ok, err = pcall(f, ...)
			assert(not ok and tostring(err):find(why, 1, true), tostring(err))
		end
		refused("expects valid user id", nk.stream_user_join, "ann", session, news)
		refused("expects session id", nk.stream_user_join, user, "", news)
		refused("session id does not exist", nk.stream_user_join, user, user, news)
		refused("expects a valid stream", nk.stream_user_join, user, session, {})
		refused("stream subject must be a valid identifier", nk.stream_count, {mode = 1, subject = "x"})
		refused("stream mode must be a number", nk.stream_count, {mode = "1"})
		refused("use 1 to 512", nk.stream_count, {mode = 123, label = ("x"):rep(600)})
	`))
	w.CallAs(w.Connect(grid.UserID("custom", "ann"), 1), "test", "")
}

// TestHiddenMembers lists, counts and removes more hidden members than fit on one page.
func TestHiddenMembers(t *testing.T) {
	w := luatest.New(t, luatest.Function(`
		local news = {mode = 123, label = "news"}
		if payload == "" then
			nk.stream_user_join(context.user_id, context.session_id, news, true)
			return
		end
		local named, n = nk.authenticate_custom("player-0", "ann"), tonumber(payload)
		nk.stream_user_join(context.user_id, context.session_id, news)
		local hidden = nk.stream_user_list(news, true, false)
		assert(#hidden == n and nk.stream_count(news) == n + 1 and #nk.stream_user_list(news) == n + 1)
		for _, p in ipairs(hidden) do assert(p.hidden and (p.user_id == named) == (p.username == "ann")) end
		nk.stream_close(news)
		assert(nk.stream_count(news) == 0)
		nk.stream_send_raw(news, {streamData = {data = "closed"}}) -- the spelling that JavaScript uses
	`))
	const hidden = presence.PageMembersMax + 1
	for i := range uint64(hidden) {
		w.CallAs(w.Connect(grid.UserID("custom", fmt.Sprint("player-", i)), i+1), "test", "")
	}
	w.CallAs(w.Connect(grid.UserID("custom", "visible"), hidden+1), "test", fmt.Sprint(hidden))
}

func TestStreamDataForAMissingPresenceReachesNobody(t *testing.T) {
	w := luatest.New(t, luatest.Function(`
		local presences = {}
		for _, stream in ipairs({{mode = 123, label = "table"}, {mode = 0, subject = context.user_id}}) do
			nk.stream_send(stream, "cards", {presences.bob})
			nk.stream_send_raw(stream, {stream_data = {data = "cards"}}, {presences.bob})
		end
		nk.stream_send({mode = 123, label = "table"}, "for all", nil, true)
	`))
	w.CallAs(w.Connect(grid.UserID("custom", "ann"), 1), "test", "")
	if len(w.Pushes) != 1 || !strings.Contains(string(w.Pushes[0].Body), "for all") {
		t.Errorf("got %d pushes, want only the one for all: %+v", len(w.Pushes), w.Pushes)
	}
}

func TestStreamSend(t *testing.T) {
	w := luatest.New(t, luatest.Function(`
		local stream = {mode = 123, label = "news"}
		nk.stream_send(stream, "Extra!")
		nk.stream_send(stream, "You!", {{session_id = context.session_id}})
		nk.stream_send({mode = 0, subject = context.user_id}, "You all!")
		assert(not pcall(nk.stream_send, stream, ("x"):rep(4.2e6)), "too much")
		nk.stream_send_raw(stream, {stream_data = {stream = stream, data = "raw"}})
		assert(not pcall(nk.stream_send_raw, stream, {ping = {}}))
		assert(not pcall(nk.stream_send_raw, stream, {}))
	`))
	ann := w.Connect(grid.UserID("custom", "ann"), 1)
	w.Connect(ann.User, 2)
	w.CallAs(ann, "test", "")
	if len(w.Pushes) != 5 || w.Pushes[4].Kind != chat.KindEnvelope {
		t.Fatalf("%+v", w.Pushes)
	}
	if to := w.Pushes; to[0].Key != "\x10nakama:123...news" || to[1].To != ann.Address ||
		to[2].To.Conn+to[3].To.Conn != 3 {
		t.Errorf("they went to %+v", to)
	}
	for i, want := range []string{"Extra!", "You!", "You all!", "You all!"} {
		in := pack.NewCursor(w.Pushes[i].Body)
		e, err := chat.DecodeSignalEvent(&in)
		if err != nil || e.Content != want || e.Sender != grid.ServersUser() {
			t.Errorf("%+v, %v: want %s", e, err, want)
		}
	}
}
