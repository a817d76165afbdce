package server_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/wire"
)

const newsModule = `
local nk = require("nakama")
local news = {mode = 123, label = "news"}
nk.register_rpc(function(context, payload)
  if payload == "leave" then
    nk.stream_user_leave(context.user_id, context.session_id, news)
  elseif payload == "raw" then
    nk.stream_send_raw(news, {stream_data = {stream = news, data = "Raw!", reliable = true}})
  elseif payload ~= "" then
    nk.stream_send(news, payload)
  else
    nk.stream_user_join(context.user_id, context.session_id, news, false, false)
  end
  return "{}"
end, "news")`

// TestStreamsOfScripts checks that Nakama clients receive events from a stream that a script defined, with the mode and
// label that the script chose.
func TestStreamsOfScripts(t *testing.T) {
	modules := t.TempDir()
	if err := os.WriteFile(filepath.Join(modules, "news.lua"), []byte(newsModule), 0o600); err != nil {
		t.Fatal(err)
	}
	addr, _ := program.Start(t, t.TempDir(), "--script-dir", modules)
	ann := openSocket(t, addr, "token="+program.Login(t, addr, "custom-ann"))
	bob := openSocket(t, addr, "token="+program.Login(t, addr, "custom-bob"))
	const stream = `{"stream":{"mode":123,"label":"news"}`
	annID := grid.UserID(wire.ProviderCustom, "custom-ann").String()
	bob.send(`{"rpc":{"id":"news"},"cid":"1"}`)
	bob.until(`{"stream_presence_event":` + stream + `,"joins":[{"user_id":"`)
	ann.send(`{"rpc":{"id":"news"},"cid":"1"}`)
	for _, s := range []*socket{ann, bob} {
		s.until(`{"stream_presence_event":`+stream+`,"joins":[`, annID, `"username":"custom-ann"}]}}`)
	}

	ann.send(`{"rpc":{"id":"news","payload":"Extra!"},"cid":"2"}`)
	for _, s := range []*socket{ann, bob} {
		s.until(`{"stream_data":` + stream + `,"data":"Extra!","reliable":true}}`)
	}
	ann.send(`{"rpc":{"id":"news","payload":"raw"},"cid":"3"}`)
	bob.until(`{"stream_data":` + stream + `,"data":"Raw!","reliable":true}}`)
	ann.send(`{"rpc":{"id":"news","payload":"leave"},"cid":"4"}`)
	bob.until(`{"stream_presence_event":`+stream+`,"leaves":[`, annID)
}
