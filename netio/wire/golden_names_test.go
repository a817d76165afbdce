package wire

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// nameVectors returns the test vectors for messages that show a player's name to other players.
func nameVectors(w *world) goldens {
	all := goldens{}
	accounts := account.Client{Calls: calls{world: w}}
	x, _, err := accounts.Login(w.Context(), account.Registration{
		Provider: ProviderCustom, ID: "player-0003", Name: "Zoë"}, true)
	if err == nil {
		err = accounts.SetDisplayName(w.Context(), x.User, "Zoë 🎮")
	}
	if err != nil {
		w.Fatal(err)
	}
	zoe := w.open(x.User, 4)
	zoe.Names = grid.Names{Username: x.Username, DisplayName: "Zoë 🎮"}
	hall := string(grid.AppendKey(nil, grid.StreamRoom, "named"))
	w.changes.Reset()
	w.serve(&zoe, writeOf(session.KindTrack, 17, 0, 0, &session.TrackRequest{Key: hall, Status: "new"}))
	all["presence_changed_named"] = golden{
		"a player with a name has entered: [session id, user id, status, names]",
		frameOf(presence.KindChanged, 0, 0, w.changes.Append(nil, []byte(hall))),
		names("stream", "count", "joined", "left", "updated", "joins", "leaves", "updates")}
	w.ask(all, "presence_list_named", "who is in a room: a player with a name", &zoe,
		readOf(presence.KindList, grid.Leader, 19, &presence.ListRequest{Key: []byte(hall), Limit: 100}),
		names("stream", "after", "limit"), names("count", "members", "next"))
	w.serve(&zoe, writeOf(chat.KindSend, 25, 1, 1, &chat.SendRequest{Key: hall, Content: "hi"}))
	w.push(all, "chat_message_named",
		"a message of a player with a name: [seq, time, revision, sender, session, content, names]",
		chat.KindMessage, changed())
	w.serve(&zoe, readOf(chat.KindSignal, grid.Leader, 28, &chat.SignalRequest{Key: hall, Content: "typing"}))
	w.push(all, "chat_signal_push_named", "what a player with a name shows to all in a room", chat.KindSignaled,
		names("stream", "session id", "user id", "content", "names"))
	w.changes.Reset()
	w.serve(&zoe, writeOf(session.KindUntrack, 18, 0, 0, &session.UntrackRequest{Key: hall}))
	all["presence_changed_left"] = golden{
		"a player with a name has left: [session id, user id, names, status before]",
		frameOf(presence.KindChanged, 0, 0, w.changes.Append(nil, []byte(hall))),
		names("stream", "count", "joined", "left", "updated", "joins", "leaves", "updates")}
	return all
}
