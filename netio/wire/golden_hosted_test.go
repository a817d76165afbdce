package wire

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// hostedVectors returns the test vectors for a match that Alice hosts and Bob joins.
func hostedVectors(w *world) goldens {
	all := goldens{}
	w.levelMin = grid.HostedLevel
	listing := names("id", "code", "label", "players", "limit")
	host := names("stream", "session", "term")
	w.ask(all, "hosted_create", "a public match for four", &w.alice, readOf(hosted.KindCreate, grid.Leader, 90,
		&hosted.CreateRequest{Limit: 4, Code: "kj4q", Label: `{"map":"cave"}`, Public: true, Handover: true,
			WaitMs: 3000, Nonce: grid.ID{0: 0x48, 15: 0x01}}),
		names("limit", "code", "label", "public", "handover", "wait ms", "nonce"), listing)
	reply, _, _ := Next(all["hosted_create_reply"].frame, ReplyBytesMax)
	created, err := hosted.Create.Decode(new(pack.NewCursor(reply.Body)))
	if err != nil {
		w.Fatal(err)
	}
	one := &hosted.Request{ID: created.ID}
	enter := readOf(session.KindEnter, grid.Leader, 91, &session.TrackRequest{Key: string(match.Key(created.ID))})
	w.serve(&w.alice, enter)
	w.push(all, "hosted_changed", "who the host is", hosted.KindChanged, host)
	w.ask(all, "hosted_find", "the match with a code", &w.bob,
		readOf(hosted.KindFind, grid.Leader, 92, &hosted.FindRequest{Code: "KJ4Q"}), names("code"), listing)
	w.serve(&w.bob, enter)
	w.ask(all, "hosted_list", "matches in a cave with a free seat", &w.bob, readOf(hosted.KindList, grid.Leader, 93,
		&hosted.ListRequest{Query: "+label.map:cave", Open: true, Limit: 10}),
		names("query", "open", "limit", "cursor"), names("matches", "next"))
	w.ask(all, "hosted_get", "a guest asks who the host is", &w.bob,
		readOf(hosted.KindGet, grid.Leader, 94, one), names("id"), host)
	w.ask(all, "hosted_store", "the host stores a snapshot", &w.alice,
		writeOf(hosted.KindStore, 95, 1, 1, &hosted.StoreRequest{ID: created.ID, Term: 1, Data: []byte{1, 2, 3}}),
		names("seq", "low", "id", "term", "data"), nil)
	w.ask(all, "hosted_approve", "the host approves a guest", &w.alice,
		writeOf(hosted.KindApprove, 99, 2, 2, &hosted.ApproveRequest{ID: created.ID, Session: w.bob.Session}),
		names("seq", "low", "id", "session"), nil)
	w.ask(all, "hosted_load", "the host loads it", &w.alice,
		readOf(hosted.KindLoad, grid.Leader, 96, one), names("id"), names("data", "approved"))
	w.ask(all, "hosted_update", "the host closes the match to new players, and changes its label", &w.alice,
		writeOf(hosted.KindUpdate, 100, 5, 3, &hosted.UpdateRequest{ID: created.ID, Term: 1, Open: new(false),
			Label: new(`{"map":"lake"}`)}),
		names("seq", "low", "id", "term", "open", "public", "label", "limit"),
		names("stream", "session", "term", "revision", "open", "public", "label", "limit"))
	w.ask(all, "hosted_remove", "the host removes a guest", &w.alice,
		writeOf(hosted.KindRemove, 97, 3, 3, &hosted.RemoveRequest{ID: created.ID, Session: w.bob.Session}),
		names("seq", "low", "id", "session"), nil)
	w.ask(all, "hosted_close", "the host ends the match", &w.alice,
		writeOf(hosted.KindClose, 98, 4, 4, one), names("seq", "low", "id"), nil)
	return all
}
