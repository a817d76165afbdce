package client

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/netio/wire"
)

// For a player, Online reports only users who publish a status. For a backend, it reports every user with a session.
func TestOnline(t *testing.T) {
	for name, start := range map[string]func(*netio.Options){
		"long frames":  func(*netio.Options) {},
		"short frames": func(o *netio.Options) { o.FrameBytesMax = wire.HelloBytesMax },
	} {
		t.Run(name, func(t *testing.T) {
			m := newMemory(t)
			calls := callsOf(m)
			o := netio.Options{Addr: "127.0.0.1:0", Loops: 1, Shards: m, Calls: calls, Ops: calls.Ops(),
				ServerKey: testKey, ConnectionsMax: 10, Limits: &netio.Limits{}}
			start(&o)
			testOnline(t, serveOptions(t, m, o))
		})
	}
}

func testOnline(t *testing.T, n *node) {
	ann, bob := connect(t, n.addr, Custom("player-ann")), connect(t, n.addr, Custom("player-bob"))
	ctx := within(t)
	must[*Stream](t)(ann.TrackStatus(ctx, "in a match"))
	users := make([]grid.ID, 0, OnlineMax)
	for i := range OnlineMax - 2 {
		users = append(users, owner(i))
	}
	users = append(users, bob.User(), ann.User())
	studio := connect(t, n.addr, ServerKey(testKey))
	for _, tc := range []struct {
		name string
		c    *Client
		want []grid.ID
	}{
		{"a player", bob, []grid.ID{ann.User()}},
		{"the studio", studio, []grid.ID{bob.User(), ann.User()}},
	} {
		for _, o := range [][]ReadOption{nil, {Level(grid.Linearizable)}} {
			got, err := tc.c.Online(ctx, users, o...)
			if err != nil || !slices.Equal(got, tc.want) {
				t.Errorf("%s sees %v, %v, want %v", tc.name, got, err, tc.want)
			}
		}
		if got, err := tc.c.Online(ctx, nil); err != nil || len(got) != 0 {
			t.Errorf("of nobody %s sees %v, %v", tc.name, got, err)
		}
		_, err := tc.c.Online(ctx, append(users, users[0]))
		check(t, err, fault.InvalidArgument, false)
		_, err = tc.c.Online(ctx, make([]grid.ID, 1))
		check(t, err, fault.InvalidArgument, false)
	}
	ann.Close()
	if got, err := bob.Online(ctx, users); err != nil || len(got) != 0 {
		t.Errorf("after she has left: %v, %v", got, err)
	}
	if !slices.ContainsFunc(n.calls.Telemetry.Totals().Replies, func(r telemetry.ReplyCount) bool {
		return r.Name == session.Online.Name && r.Code == fault.OK && r.Count > 0
	}) {
		t.Error("no request asked for many users at a time")
	}
}
