package requests

import (
	"context"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/internal/sessions"
	"github.com/thronggrid/throng/netio/wire"
)

// TestAlone checks that a shadow-banned player's relayed messages reach only the player's own sessions.
func TestAlone(t *testing.T) {
	var k sessions.Client
	k.Session, k.User = 7, grid.ID{1}
	for name, x := range map[string]struct {
		to  grid.Audience
		own bool
	}{
		"all":              {nil, true},
		"all but oneself":  {grid.AllBut(nil, 7), false},
		"some":             {grid.Only(nil, 7, 8), true},
		"some without one": {grid.Only(nil, 8, 9), false},
	} {
		to := shadowAudience(x.to, &k)
		for s := range grid.SessionID(10) {
			got := to.Has(&grid.Listener{Session: s, User: grid.ID{byte(s % 2)}})
			if want := s == 7 && x.own || x.to == nil && s%2 == 1; s != 0 && got != want {
				t.Errorf("%s: session %d gets it: %v", name, s, got)
			}
		}
	}
}

func TestLateCall(t *testing.T) {
	_, k, _ := connect(t)
	for _, c := range []struct {
		opCode int64
		flags  wire.Flags
		err    error
		want   bool
	}{
		{named.OpCall, wire.NoReply, grid.ErrOutside, true},
		{named.OpCall, 0, grid.ErrOutside, false},
		{named.OpCall, wire.NoReply, context.Canceled, false},
		{named.OpCode, wire.NoReply, grid.ErrOutside, false},
	} {
		r := match.SendRequest{Key: string(match.Key(match.NewID(match.Authoritative, grid.ID{1}))), OpCode: c.opCode}
		f := wire.Frame{Flags: c.flags, Body: r.Append(pack.AppendArray(nil, r.Fields()))}
		if got := isLateCall(k, &match.Send.Op, f, c.err); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
