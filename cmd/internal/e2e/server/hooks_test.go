package server_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// filters is a Lua module with hooks that use only Nakama's API.
const filters = `
local nk = require("nakama")
nk.register_rt_before(function(context, envelope)
	local message = envelope.channel_message_send
	local content = nk.json_decode(message.content)
	if content.text == "nothing" then return nil end
	if content.text == "rude" then error({"Be nice.", 7}) end
	content.text = content.text:gsub("darn", "****")
	message.content = nk.json_encode(content)
	return envelope
end, "ChannelMessageSend")

nk.register_req_before(function(context, payload)
	payload.record.score = math.min(tonumber(payload.record.score), 100)
	return payload
end, "WriteLeaderboardRecord")

nk.register_req_after(function(context, output, input)
	nk.wallet_update(context.user_id, {writes = 1, score = tonumber(input.record.score)}, {}, false)
end, "WriteLeaderboardRecord")
`

// TestHooks checks that a hook can observe, modify or reject a request on every protocol.
func TestHooks(t *testing.T) {
	dir, modules := t.TempDir(), t.TempDir()
	program.Must(t, os.WriteFile(filepath.Join(modules, "filters.lua"), []byte(filters), 0o600))
	addr, _ := program.Start(t, dir, "--script-dir", modules)
	studio := program.DialBackend(t, addr, dir)

	bob, err := program.Dial(t.Context(), addr, client.Options{Credential: client.Custom("custom-bob")})
	program.Must(t, err)
	defer bob.Close()
	room, err := bob.Join(t.Context(), "lobby", client.JoinOptions{})
	program.Must(t, err)
	ann := openSocket(t, addr, "token="+program.Login(t, addr, "custom-ann"))
	ann.hears(`{"cid":"1","channel_join":{"target":"lobby","type":1}}`, `"channel":{`)
	say := func(text string) string {
		return `{"cid":"2","channel_message_send":{"channel_id":"2...lobby","content":"{\"text\":\"` + text + `\"}"}}`
	}
	ann.hears(say("darn it"), `"channel_message"`, `**** it`)
	ann.hears(say("rude"), `"cid":"2"`, `Be nice.`)
	ann.hears(say("nothing"), `"cid":"2"`, `Requested resource was not found.`)
	if _, err = room.Send(t.Context(), `{"text":"darn"}`); err != nil {
		t.Error(err)
	}
	ann.until(`"channel_message"`, `****`)
	if _, err := room.Send(t.Context(), `{"text":"rude"}`); err == nil || !strings.Contains(err.Error(), "Be nice.") {
		t.Errorf("%v", err)
	}

	_, err = studio.CreateBoard(t.Context(), leaderboard.CreateRequest{Board: "arena"})
	program.Must(t, err)
	r, err := bob.WriteScore(t.Context(), leaderboard.WriteRequest{Board: "arena", Score: 500})
	if err != nil || r.Record.Score != 100 {
		t.Errorf("%+v, %v", r, err)
	}
	has, err := studio.Wallet(t.Context(), bob.User())
	if err != nil || has["writes"] != 1 || has["score"] != 100 {
		t.Errorf("%v, %v", has, err)
	}
	r, err = studio.WriteScore(t.Context(), leaderboard.WriteRequest{Board: "arena", Score: 500, Owner: grid.ID{1}})
	if err != nil || r.Record.Score != 500 {
		t.Errorf("the backend is hooked: %+v, %v", r, err)
	}
}
