package server_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// spy is a Lua module that registers before and after hooks. The test replaces NAMES with the requests to hook. The RPC
// "heard" returns the hooks that ran since the RPC was last called. The RPC's payload sets how the hooks behave next.
const spy = `
local nk = require("nakama")
local function hear(what) nk.localcache_put("heard", nk.localcache_get("heard", "") .. what .. " ") end
local function behave(request)
	local how = nk.localcache_get("how", "")
	if how == "error" then error("No.") end
	if how == "wrong" then return "what?" end
	if how ~= "nil" then return request end
end
for name in ("NAMES"):gmatch("%S+") do
	nk.register_req_before(function(context, request) hear(name) return behave(request) end, name:upper())
	nk.register_req_after(function(context, out, request) hear("after") error("which nobody minds") end, name)
end
nk.register_rpc(function(context, how)
	local heard = nk.localcache_get("heard", "")
	nk.localcache_put("heard", "")
	nk.localcache_put("how", how)
	return heard
end, "heard")
`

// hookedRequests pairs each hook name with a request that triggers it. When sent in this order, the requests succeed
// unless the name starts with "!".
var hookedRequests = [][2]string{
	{"AuthenticateCustom", `POST account/authenticate/custom?create=true {"id":"custom-eve"}`},
	{"AuthenticateDevice", `POST account/authenticate/device {"id":"device-of-eve"}`},
	{"!AuthenticateEmail", `POST account/authenticate/email {"email":"eve"}`},
	{"!SessionRefresh", `POST account/session/refresh {"token":"none"}`},
	{"!SessionLogout", `POST session/logout {"refreshToken":"none"}`},
	{"GetAccount", "GET account"},
	{"UpdateAccount", `PUT account {"username":"anne","display_name":"Anne","location":"here"}`},
	{"GetUsers", "GET user?ids=BOB&usernames=anne"},
	{"LinkDevice", `POST account/link/device {"id":"device-of-ann"}`},
	{"UnlinkCustom", `POST account/unlink/custom {"id":"custom-ann"}`},
	{"LinkCustom", `POST account/link/custom {"id":"custom-ann"}`},
	{"UnlinkDevice", `POST account/unlink/device {"id":"device-of-ann"}`},
	{"!LinkEmail", `POST account/link/email {"email":"ann"}`},
	{"!UnlinkEmail", `POST account/unlink/email {"email":"ann"}`},
	{"WriteLeaderboardRecord", `POST leaderboard/arena {"score":"5"}`},
	{"ListLeaderboardRecords", "GET leaderboard/arena?limit=5&owner_ids=BOB"},
	{"ListLeaderboardRecordsAroundOwner", "GET leaderboard/arena/owner/BOB?limit=5"},
	{"DeleteLeaderboardRecord", "DELETE leaderboard/arena"},
	{"ListTournaments", "GET tournament?category_end=7&limit=5"},
	{"JoinTournament", "POST tournament/cup/join"},
	{"WriteTournamentRecord", `PUT tournament/cup {"score":"5"}`},
	{"ListTournamentRecords", "GET tournament/cup?limit=5&owner_ids=BOB"},
	{"ListTournamentRecordsAroundOwner", "GET tournament/cup/owner/BOB?limit=5"},
	{"DeleteTournamentRecord", "DELETE tournament/cup"},
	{"WriteStorageObjects", `PUT storage {"objects":[{"collection":"a","key":"b","value":"{}"}]}`},
	{"ReadStorageObjects", `POST storage {"object_ids":[{"collection":"a","key":"b"}]}`},
	{"ListStorageObjects", "GET storage/a"},
	{"ListStorageObjects", "GET storage/delete"},
	{"ListStorageObjects", "GET storage/a/BOB?limit=1"},
	{"DeleteStorageObjects", `PUT storage/delete {"object_ids":[{"collection":"a","key":"b"}]}`},
	{"AddFriends", "POST friend?ids=BOB"},
	{"ListFriends", "GET friend?state=0"},
	{"ListFriendsOfFriends", "GET friend/friends"},
	{"BlockFriends", "POST friend/block?ids=BOB"},
	{"DeleteFriends", "DELETE friend?ids=BOB"},
	{"CreateGroup", `POST group {"name":"clan","open":true}`},
	{"UpdateGroup", `PUT group/GROUP {"description":"ours"}`},
	{"JoinGroup", "POST group/GROUP/join"},
	{"AddGroupUsers", "POST group/GROUP/add?user_ids=BOB"},
	{"PromoteGroupUsers", "POST group/GROUP/promote?user_ids=BOB"},
	{"DemoteGroupUsers", "POST group/GROUP/demote?user_ids=BOB"},
	{"KickGroupUsers", "POST group/GROUP/kick?user_ids=BOB"},
	{"BanGroupUsers", "POST group/GROUP/ban?user_ids=BOB"},
	{"ListGroups", "GET group?open=true"},
	{"ListGroupUsers", "GET group/GROUP/user"},
	{"ListUserGroups", "GET user/BOB/group"},
	{"LeaveGroup", "POST group/GROUP/leave"},
	{"CreateGroup", `POST group {"name":"guild"}`},
	{"DeleteGroup", "DELETE group/GROUP"},
	{"ListNotifications", "GET notification?limit=1"},
	{"DeleteNotifications", "DELETE notification?ids=BOB"},
	{"ListMatches", "GET match?authoritative=false"},
	{"ListParties", "GET party"},
	{"Event", `POST event {"name":"won","properties":{"map":"a"}}`},
	{"!Rpc", "POST rpc/none"},

	{"Ping", `"ping":{}`},
	{"!Rpc", `"rpc":{"id":"none"}`},
	{"ChannelJoin", `"channel_join":{"target":"hall","type":1}`},
	{"ChannelMessageSend", `"channel_message_send":{"channel_id":"2...hall","content":"{}"}`},
	{"ChannelMessageUpdate", `"channel_message_update":{"channel_id":"2...hall","message_id":"SAID","content":"{}"}`},
	{"ListChannelMessages", "GET channel/2...hall?limit=5&forward=false"},
	{"ChannelMessageRemove", `"channel_message_remove":{"channel_id":"2...hall","message_id":"SAID"}`},
	{"ChannelLeave", `"channel_leave":{"channel_id":"2...hall"}`},
	{"ChannelJoin", `"channel_join":{"target":"brief","persistence":false}`},
	{"ChannelMessageSend", `"channel_message_send":{"channel_id":"2...brief","content":"{}"}`},
	{"MatchCreate", `"match_create":{}`},
	{"MatchJoin", `"match_join":{"match_id":"MATCH"}`},
	{"MatchDataSend", `"match_data_send":{"match_id":"MATCH","op_code":1,"data":"YQ=="}`},
	{"MatchLeave", `"match_leave":{"match_id":"MATCH"}`},
	{"PartyCreate", `"party_create":{"max_size":4}`},
	{"PartyUpdate", `"party_update":{"party_id":"PARTY","open":true}`},
	{"PartyJoinRequestList", `"party_join_request_list":{"party_id":"PARTY"}`},
	{"PartyDataSend", `"party_data_send":{"party_id":"PARTY","op_code":"2","data":"YQ=="}`},
	{"!PartyAccept", `"party_accept":{"party_id":"PARTY"}`},
	{"!PartyRemove", `"party_remove":{"party_id":"PARTY"}`},
	{"!PartyPromote", `"party_promote":{"party_id":"PARTY"}`},
	{"PartyClose", `"party_close":{"party_id":"PARTY"}`},
	{"!PartyJoin", `"party_join":{"party_id":"PARTY"}`},
	{"PartyLeave", `"party_leave":{"party_id":"PARTY"}`},
	{"StatusUpdate", `"status_update":{"status":"up"}`},
	{"StatusFollow", `"status_follow":{"user_ids":["BOB"]}`},
	{"StatusUnfollow", `"status_unfollow":{"user_ids":["BOB"]}`},
	{"DeleteAccount", "DELETE account"},
}

// startModule starts a server with one module.
func startModule(t *testing.T, source string, flags ...string) (addr string, studio *client.Client) {
	t.Helper()
	dir, modules := t.TempDir(), t.TempDir()
	program.Must(t, os.WriteFile(filepath.Join(modules, "module.lua"), []byte(source), 0o600))
	addr, _ = program.Start(t, dir, append(flags, "--script-dir", modules, "--session-requests-per-second", "0")...)
	studio = program.DialBackend(t, addr, dir)
	_, err := studio.CreateBoard(t.Context(), leaderboard.CreateRequest{Board: "arena"})
	program.Must(t, err)
	_, err = studio.CreateBoard(t.Context(),
		leaderboard.CreateRequest{Board: "cup", Tournament: &leaderboard.Rules{Duration: 3600}})
	program.Must(t, err)
	return addr, studio
}

// askHooked sends an HTTP request written as "METHOD path [body]", and returns the response's status and body.
func askHooked(t *testing.T, addr, token, request string) string {
	t.Helper()
	part := append(strings.SplitN(request, " ", 3), "")
	if strings.HasPrefix(part[1], "account/authenticate") || strings.HasPrefix(part[1], "account/session") {
		token = "" // these calls take the API key
	}
	return program.API(addr, token).Do(t, part[0], "/v2/"+part[1], part[2]).String()
}

// memberOf returns the first string value with the given name in JSON text, or "".
func memberOf(text, name string) string {
	_, rest, _ := strings.Cut(text, `"`+name+`":"`)
	value, _, _ := strings.Cut(rest, `"`)
	return value
}

// TestEveryHook checks that each Nakama request calls its before and after hooks exactly once. If a hook raises an
// error, returns nil or returns an invalid value, only that request is rejected, as in Nakama.
func TestEveryHook(t *testing.T) {
	var names []string
	for _, r := range hookedRequests {
		names = append(names, strings.TrimPrefix(r[0], "!"))
	}
	addr, studio := startModule(t, strings.Replace(spy, "NAMES", strings.Join(names, " "), 1))
	heard := func(next string) string {
		got, err := studio.CallFunction(t.Context(), "heard", next)
		program.Must(t, err)
		return got
	}
	token := program.Login(t, addr, "custom-ann")
	ann := openSocket(t, addr, "token="+token)
	bob := memberOf(askHooked(t, addr, program.Login(t, addr, "custom-bob"), "GET account"), "id")
	known := map[string]string{"BOB": bob}
	// ask sends a request and returns the response. After a socket request, it also sends a message of an unknown type.
	// The reply to that message proves that the request's after hook has finished.
	ask := func(request string, answered bool) (answer string) {
		for name, value := range known {
			request = strings.ReplaceAll(request, name, value)
		}
		if request[0] != '"' {
			return askHooked(t, addr, token, request)
		}
		if ann.send(`{"cid":"1",` + request + `}`); answered {
			answer = ann.until(`"cid":"1"`)
		}
		ann.hears(`{"cid":"2","none":{}}`, `"cid":"2"`)
		return answer
	}
	for i, r := range hookedRequests {
		name, socket := names[i], r[1][0] == '"'
		for how, told := range map[string][3]string{ // expected HTTP status, socket error code and message
			"error": {"500 ", `"code":7`, `"No."`}, "nil": {"404 ", `"code":1`, "Requested resource was not found."},
			"wrong": {"500 ", `"code":7`, "Could not complete runtime Before function."},
		} {
			if how != "error" && (name == "GetAccount" || name == "DeleteAccount") {
				continue
			}
			heard(how)
			answer, code := ask(r[1], true), told[0]
			if socket {
				code = told[1]
			}
			if got := heard(""); got != name+" " || !strings.Contains(answer, code) ||
				!strings.Contains(answer, told[2]) {
				t.Errorf("%s, %s: %s; heard %q", r[1], how, answer, got)
			}
		}
		answer, want := ask(r[1], name != "MatchDataSend"), name+" after "
		if r[0][0] == '!' {
			want = name + " "
		}
		if got := heard(""); got != want {
			t.Errorf("%s: %s; heard %q", r[1], answer, got)
		}
		if id, is := map[string][2]string{"CreateGroup": {"GROUP", "id"}, "MatchCreate": {"MATCH", "match_id"},
			"PartyCreate": {"PARTY", "party_id"}, "ChannelMessageSend": {"SAID", "message_id"}}[name]; is {
			known[id[0]] = memberOf(answer, id[1])
		}
	}
}

// tickets is a Lua module whose login hooks require a custom id starting with "ticket-" and give new players coins. Its
// RPC "context" returns the call context.
const tickets = `
local nk = require("nakama")
nk.register_req_before(function(context, login)
	assert(context.user_id == nil and context.client_ip == "127.0.0.1" and context.execution_mode == "before")
	local name = login.account.id:match("^ticket%-(%a+)") or error({"No ticket.", 16})
	login.account.id, login.username, login.account.vars = "player-" .. name, name, {by = "ticket"}
	return login
end, "AuthenticateCustom")
nk.register_req_after(function(context, out, login)
	assert(login.account.id == "player-" .. context.username and context.vars.by == "ticket")
	nk.wallet_update(context.user_id, {coins = out.created and 100 or 0, logins = 1}, {}, false)
end, "AuthenticateCustom")
nk.register_rpc(function(context) return nk.json_encode(context) end, "context")
`

// TestLoginHooks checks that HTTP and binary logins run the same hooks, and that the context identifies the caller.
func TestLoginHooks(t *testing.T) {
	addr, studio := startModule(t, tickets, "--script-env", "REGION=eu,KEY=a=b")
	dial := func(id string) (*client.Client, error) {
		return program.Dial(t.Context(), addr, client.Options{Credential: client.Custom(id)})
	}
	if _, err := dial("player-ann"); err == nil || !strings.Contains(err.Error(), "No ticket.") {
		t.Errorf("a hello without a ticket: %v", err)
	}
	if a := askHooked(t, addr, "", `POST account/authenticate/custom {"id":"player-ann"}`); a[:3] != "401" {
		t.Errorf("a login without a ticket: %s", a)
	}
	token := program.Login(t, addr, "ticket-ann-1")
	users := make(map[string]*client.Client)
	for name, logins := range map[string]int64{"ann": 2, "bob": 1} {
		c, err := dial("ticket-" + name + "-2")
		program.Must(t, err)
		defer c.Close()
		users[name] = c
		if has, err := studio.Wallet(t.Context(), c.User()); err != nil || has["coins"] != 100 ||
			has["logins"] != logins {
			t.Errorf("%s has %v, %v", name, has, err)
		}
	}
	binary, err := users["ann"].CallFunction(t.Context(), "context", "")
	program.Must(t, err)
	ann := openSocket(t, addr, "lang=nb&token="+token)
	ann.send(`{"cid":"1","rpc":{"id":"context"}}`)
	var envelope struct{ RPC struct{ Payload string } }
	program.Must(t, json.Unmarshal([]byte(ann.until(`"cid":"1"`)), &envelope))
	for got, want := range map[string][]string{
		askHooked(t, addr, token, "GET rpc/context?unwrap"): {
			`"User-Agent":["Go-`, `"query_params":{"unwrap":[""]}`, `"user_session_exp":1`},
		envelope.RPC.Payload: {`"lang":"nb"`, `"session_id":"`, `"headers":{}`, `"user_session_exp":1`},
		binary:               {`"lang":"en"`, `"session_id":"`},
	} {
		for _, text := range append(want, `"env":{"KEY":"a=b","REGION":"eu"}`, `"vars":{"by":"ticket"}`,
			`"username":"ann"`, `"user_id":"`+users["ann"].User().String(), `"client_ip":"127.0.0.1"`,
			`"client_port":"`, `"node":"`, `"version":"`, `"execution_mode":"rpc"`) {
			if !strings.Contains(got, text) {
				t.Errorf("no %s in %s", text, got)
			}
		}
	}
}

// referee is a Lua module whose hook doubles the op code of each match data message, and rejects op code 13.
const referee = `
local nk = require("nakama")
nk.register_rt_before(function(context, envelope)
	local m = envelope.match_data_send
	if m.op_code == "13" then error("Unlucky.") end
	m.op_code = 2 * m.op_code
	return envelope
end, "MatchDataSend")
`

// TestHooksOfData checks that pipelined match data passes through hooks in order on both protocols, and that later
// requests do not overtake it.
func TestHooksOfData(t *testing.T) {
	for _, after := range []string{"", `nk.register_rt_after(function() end, "MatchDataSend")`} {
		addr, _ := startModule(t, referee+after)
		bob, err := program.Dial(t.Context(), addr, client.Options{Credential: client.Custom("custom-bob")})
		program.Must(t, err)
		defer bob.Close()
		game, err := bob.CreateMatch(t.Context())
		program.Must(t, err)
		id := game.ID().String() + "."
		ann := openSocket(t, addr, "token="+program.Login(t, addr, "custom-ann"))
		eve := openSocket(t, addr, "token="+program.Login(t, addr, "custom-eve"))
		for _, s := range []*socket{ann, eve} {
			s.hears(`{"cid":"1","match_join":{"match_id":"`+id+`"}}`, `"match":{`)
		}
		const count = 200
		hear := func() {
			for op := 1; op <= count; op++ {
				if op != 13 {
					if got := memberOf(eve.until("match_data"), "op_code"); got != fmt.Sprint(2*op) {
						t.Fatalf("op code %s in the place of %d", got, 2*op)
					}
				}
			}
		}
		for op := 1; op <= count; op++ {
			ann.send(fmt.Sprintf(`{"match_data_send":{"match_id":%q,"op_code":%d}}`, id, op))
		}
		ann.send(`{"cid":"2","match_leave":{"match_id":"` + id + `"}}`)
		ann.until("Unlucky.")
		ann.until(`"cid":"2"`)
		hear()
		for op := int64(1); op <= count; op++ {
			if err := game.Send(t.Context(), op, nil); (err != nil) != (op == 13) {
				t.Errorf("op code %d: %v", op, err)
			}
		}
		hear()
	}
}
