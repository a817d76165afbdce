package importer_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gobwas/ws/wsutil"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/importer/importtest"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
)

const lobbyPath = "/v2/channel/2...lobby?limit=100"

// addMessages adds messages from player 1 to the room "lobby". The query returns rows of (n, seconds after
// 1,600,000,000, code, content). Message n has the id p(n) and the username "m" followed by n.
func addMessages(src *importtest.Source, query string) {
	src.Exec(`insert into message (id, code, sender_id, username, stream_mode, stream_subject, stream_descriptor,
			stream_label, content, create_time, update_time)
		select p(n), code, p(1), 'm' || n, 2, $1, $1, 'lobby', content::jsonb, to_timestamp(16e8 + s),
			to_timestamp(16e8 + s) from (`+query+`) m (n, s, code, content)`, grid.ID{}.String())
}

func TestMessages(t *testing.T) {
	importtest.EachStore(t, func(t *testing.T, node *importtest.Node) {
		src := playerSource(t, 2)
		addMessages(src, `values (5, 1, 0, jsonb_build_object('a', repeat('x', 100000))), (3, 2, 0, '{}'),
			(1, 2, 0, '{}'), (4, 3, 0, '{}'), (9, 1, 6, '{}')`)
		src.Exec(`update message set sender_id = stream_subject where id = p(4);
			update message set stream_mode = 3, stream_subject = p(77), stream_label = '' where id = p(9)`)
		importtest.Import(t, src, node)
		guest := gameClient{t: t, node: node}
		c := guest.as(2)
		c.wantList(lobbyPath, "username", "m5 m1 m3 m4")
		c.want(200, "GET "+lobbyPath, "", `"message_id":"`+playerID(5).String(), strings.Repeat("x", 100000),
			`"sender_id":"`+grid.ID{}.String())
		deletedGroup := string(grid.AppendKey(nil, grid.StreamGroup, new(playerID(77))[:]))
		notices := backendCall(c, chat.History, &chat.HistoryRequest{Key: deletedGroup}).Messages
		if len(notices) != 1 || notices[0].Note != chat.NoteKicked {
			t.Errorf("the group's notices: %+v", notices)
		}

		addMessages(src, `values (2, 2, 0, '{}'), (6, 4, 0, '{}')`)
		src.Exec(`delete from message where id = p(3);
			update message set content = '{"edited":1}', update_time = '2021-01-01Z' where id = p(1)`)
		importtest.Import(t, src, node)
		c.wantList(lobbyPath, "username", "m5 m1 m2 m4 m6")
		c.want(200, "GET "+lobbyPath, "", "edited", `"update_time":"2021-01-01T00:00:00Z"`)
		checkSavedChatCursors(c)

		guest.as(1).want(200, "DELETE /v2/account", "")
		program.Eventually(t, "the deleted player's messages are gone", func() bool {
			return stringsNamed("username", c.want(200, "GET "+lobbyPath, "")) == "m4"
		})
	})
}

func checkSavedChatCursors(c gameClient) {
	type channelMessageListCursor struct {
		StreamMode      uint8
		StreamLabel, Id string
		CreateTime      int64
		Forward, IsNext bool
	}
	for _, x := range []struct {
		message       int
		nanos         int64
		forward, next bool
		want          string
	}{
		{1, 1_600_000_002e9, true, true, "m2 m4 m6"},
		{1, 1_600_000_002, true, true, "m2 m4 m6"},         // in seconds
		{3, 1_600_000_002e9, true, true, "m4 m6"},          // removed between the runs
		{8, 1_600_000_000e9, true, true, "m5 m1 m2 m4 m6"}, // removed before the first run
		{6, 1_600_000_004e9, true, true, ""},
		{2, 1_600_000_002e9, true, false, "m5 m1"},
		{2, 1_600_000_002e9, false, true, "m1 m5"},
		{5, 1_600_000_001e9, false, true, ""},
		{8, 1_600_000_009e9, false, true, "m6 m4 m2 m1 m5"},
	} {
		query := fmt.Sprintf("&forward=%v&cursor=%s", x.forward, savedCursor(c.t,
			channelMessageListCursor{2, "lobby", playerID(x.message).String(), x.nanos, x.forward, x.next}))
		c.wantList(lobbyPath+query, "username", x.want)
		c.want(400, "GET /v2/channel/2...other?limit=1"+query, "")
	}
}

func TestClosedDirectChatKeepsItsMessages(t *testing.T) {
	src, node := playerSource(t, 3), importtest.StartNode(t)
	addMessages(src, `values (2, 0, 0, '{}'), (9, 0, 0, '{}')`) // player 9 was deleted
	src.Exec(`update message set stream_mode = 4, stream_subject = p(1), stream_descriptor = id, stream_label = ''`)
	importtest.Import(t, src, node)
	guest := gameClient{t: t, node: node}
	c := guest.as(1)
	with := func(n int) string { return fmt.Sprintf("/v2/channel/4.%v.%v.?limit=9", playerID(1), playerID(n)) }
	_, err := call.Do(t.Context(), node.Services.Calls, chat.Speaker(playerID(2), grid.Names{Username: "new"}),
		chat.Send, &chat.SendRequest{Key: grid.DirectKey(playerID(1), playerID(2)), Content: "{}"})
	program.Must(t, err)
	c.wantList(with(2), "username", "m2 new")
	c.want(200, "POST /v2/friend/block?usernames=p2&usernames=p3", "")
	c.wantList(with(2), "username", "m2 new")
	c.wantList(with(9), "username", "m9")
	c.wantList(with(3), "username", "")
	guest.as(3).want(400, "GET "+with(9), "")
}

func TestImportedMessagesChangeByID(t *testing.T) {
	modules := t.TempDir()
	program.Must(t, os.WriteFile(filepath.Join(modules, "moderate.lua"), []byte(`local nk = require("nakama")
		nk.register_rpc(function(_, id) nk.channel_message_remove("2...lobby", id) end, "remove")`), 0o600))
	src, node := playerSource(t, 1), importtest.StartNode(t, "--script-dir", modules)
	addMessages(src, `select n, n, 0, '{}' from generate_series(1, 300) n`)
	importtest.Import(t, src, node)
	c := gameClient{t: t, node: node}.as(1)
	socket, err := program.DialWebSocket(t.Context(), "ws://"+node.Addr+"/ws?token="+c.token)
	program.Must(t, err)
	defer socket.Close()
	program.Must(t, socket.SetDeadline(time.Now().Add(program.Patience)))
	exchange := func(request, want string) {
		t.Helper()
		program.Must(t, wsutil.WriteClientText(socket, []byte(`{"cid":"1",`+request+`}`)))
		for got := []byte(nil); !strings.Contains(string(got), want); {
			got, err = wsutil.ReadServerText(socket)
			program.Must(t, err)
			t.Logf("%s", got)
		}
	}
	ids := func(n int) string { return fmt.Sprintf(`{"channel_id":"2...lobby","message_id":"%v"`, playerID(n)) }

	exchange(`"channel_join":{"target":"lobby","type":1,"persistence":true}`, `"channel":`)
	exchange(`"channel_message_send":{"channel_id":"2...lobby","content":"{}"}`, `_ack"`)
	exchange(`"channel_message_update":`+ids(100)+`,"content":"{\"edited\":1}"}`, `_ack":`+ids(100))
	exchange(`"channel_message_remove":`+ids(300)+`}`, `_ack":`+ids(300))
	exchange(`"channel_message_remove":`+ids(999)+`}`, "Could not find message")
	// Message 1 exists only in the archive.
	exchange(fmt.Sprintf(`"rpc":{"id":"remove","payload":"%v"}`, playerID(1)), `"channel_message":`+ids(1))
	c.wantList("/v2/channel/2...lobby?limit=2&forward=false", "username", "p1 m299")
	c.wantList("/v2/channel/2...lobby?limit=1", "username", "m2")
	c.want(200, "GET "+lobbyPath, "", "edited")
}
