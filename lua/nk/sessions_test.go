package nk_test

import (
	"encoding/binary"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/lua/luatest"
)

// TestDisconnect checks that session_disconnect ends one of a user's two sessions and keeps the other.
func TestDisconnect(t *testing.T) {
	w := luatest.New(t, map[string]string{"test.lua": `
		local nk = require("nakama")
		nk.register_rpc(function(_, id) nk.session_disconnect(id) end, "disconnect")
	`})
	accounts := account.Client{Calls: w.Calls}
	x, _, err := accounts.Login(t.Context(), account.Registration{
		Provider: account.Custom, ID: "ann-0001"}, true)
	if err != nil {
		t.Fatal(err)
	}
	open := func(conn uint64) grid.SessionID {
		r := session.OpenRequest{User: x.User, Origin: grid.OriginOf(1, 1), Conn: conn}
		reply, err := w.Calls.Command(t.Context(), grid.SlotOf(x.User[:]), session.KindOpen,
			r.Append(pack.AppendArray(nil, r.Fields())))
		if err != nil {
			t.Fatal(err)
		}
		in := pack.NewCursor(reply)
		opened, err := session.DecodeOpenReply(&in)
		if err != nil {
			t.Fatal(err)
		}
		return opened.Session
	}
	stays, goes := open(1), open(2)
	var id grid.ID
	binary.BigEndian.PutUint64(id[8:], uint64(goes))
	for range 2 {
		w.Call("disconnect", id.String())
	}
	r, err := call.Do(t.Context(), w.Calls, grid.Caller{Server: true}, session.List,
		&session.ListRequest{User: x.User})
	if err != nil || len(r.Sessions) != 1 || r.Sessions[0].ID != stays {
		t.Errorf("the sessions are %+v, %v; want only %v", r.Sessions, err, stays)
	}
}
