package server_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
)

// memberIn finds the first JSON string field with the given name, and returns it as "name":"value".
func memberIn(text, name string) string {
	head := `"` + name + `":"`
	_, rest, _ := strings.Cut(text, head)
	value, _, _ := strings.Cut(rest, `"`)
	return head + value + `"`
}

// TestSocketForSDKs pins behaviour that the test suites of Nakama's SDKs rely on.
func TestSocketForSDKs(t *testing.T) {
	addr, _ := program.Start(t, t.TempDir())
	for name, test := range map[string]func(ann, bob *socket){
		"own join and short visit": ownJoinAndShortVisit,
		"unstored message":         editUnstoredMessage,
		"full party":               fullPartyIsNotMatched,
		"malformed match id":       malformedMatchID,
	} {
		t.Run(name, func(t *testing.T) {
			test(openSocket(t, addr, "token="+program.Login(t, addr, "custom-ann")),
				openSocket(t, addr, "token="+program.Login(t, addr, "custom-bob")))
		})
	}
}

func ownJoinAndShortVisit(ann, bob *socket) {
	for kind, settings := range map[string]string{"match": `{}`, "party": `{"open":true,"max_size":2}`} {
		ann.send(`{"cid":"1","` + kind + `_create":` + settings + `}`)
		id := memberIn(ann.until(`"cid":"1"`), kind+"_id")
		bob.hears(`{"cid":"1","`+kind+`_join":{`+id+`}}`, `"cid":"1"`)
		bob.hears(`{"cid":"2","`+kind+`_leave":{`+id+`}}`, `{"cid":"2"}`)
		ann.until(id, `"joins"`, "custom-ann")
		ann.until(id, `"joins"`, "custom-bob")
		ann.until(id, `"leaves"`, "custom-bob")
	}
}

func editUnstoredMessage(ann, bob *socket) {
	for _, s := range []*socket{ann, bob} {
		s.hears(`{"cid":"1","channel_join":{"target":"hall","persistence":false}}`, `"cid":"1"`)
	}
	ann.send(`{"channel_message_send":{"channel_id":"2...hall","content":"{}"}}`)
	id := memberIn(ann.until("channel_message_ack"), "message_id")
	update := `{"channel_message_update":{"channel_id":"2...hall",` + id + `,"content":"{\"edited\":1}"}}`
	bob.hears(update, "Could not find message to update")
	ann.hears(update, "channel_message_ack", id, `"code":1`, `"persistent":false`)
	bob.until(id, `"code":1`, "edited", "custom-ann")
	ann.hears(`{"channel_message_remove":{"channel_id":"2...hall",`+id+`}}`, "channel_message_ack", id, `"code":2`)
	bob.until(id, `"code":2`, `"content":"{}"`)
}

func malformedMatchID(ann, _ *socket) {
	const uuid = "4C2AE592-B2A7-445E-98EC-697694478B1C"
	for _, id := range []string{"", "abc.", uuid[1:]} {
		ann.send(`{"cid":"1","match_data_send":{"match_id":"` + id + `","op_code":1}}`)
		ann.wants(`{"error":{"code":3,"message":"Invalid match ID"}}`)
	}
	ann.send(`{"match_data_send":{"match_id":"` + uuid + `.elsewhere","op_code":1}}`)
	ann.send(`{"cid":"2","match_leave":{"match_id":"` + uuid + `.elsewhere"}}`)
	ann.wants(`{"cid":"2"}`)
}

func fullPartyIsNotMatched(ann, bob *socket) {
	ann.send(`{"cid":"1","party_create":{"open":true,"max_size":2}}`)
	id := memberIn(ann.until(`"cid":"1"`), "party_id")
	bob.hears(`{"cid":"1","party_join":{`+id+`}}`, `{"cid":"1"}`)
	ann.send(`{"cid":"2","party_matchmaker_add":{` + id + `,"min_count":2,"max_count":2}}`)
	ticket := memberIn(ann.until(`"cid":"2"`), "ticket")
	time.Sleep(300 * time.Millisecond) // leave time for the matchmaker to wrongly match the party
	ann.hears(`{"cid":"3","party_matchmaker_remove":{`+id+`,`+ticket+`}}`, `{"cid":"3"}`)
}

// When a script joins or leaves a stream, its next statement sees the change, even for a hidden presence.
func TestStreamJoinTakesEffectAtOnce(t *testing.T) {
	modules := t.TempDir()
	err := os.WriteFile(filepath.Join(modules, "m.lua"), []byte(`
		local nk = require("nakama")
		nk.register_rpc(function(c, label)
			local stream = {mode = 20, label = label}
			nk.stream_user_join(c.user_id, c.session_id, stream)
			local joined = nk.stream_count(stream)
			nk.stream_user_leave(c.user_id, c.session_id, stream)
			local left = nk.stream_count(stream)
			nk.stream_user_join(c.user_id, c.session_id, stream, true)
			nk.stream_send(stream, joined .. " then " .. left)
		end, "visit")`), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	addr, _ := program.Start(t, t.TempDir(), "--script-dir", modules)
	s := openSocket(t, addr, "token="+program.Login(t, addr, "custom-ann"))
	for _, label := range []string{"a", "b", "c"} {
		s.send(`{"rpc":{"id":"visit","payload":"` + label + `"}}`)
		if got := s.until("stream_data"); !strings.Contains(got, "1 then 0") {
			t.Error(got)
		}
	}
}
