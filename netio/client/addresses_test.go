package client

import (
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/wire"
)

// TestAddresses checks that a client starts at Options.First. After that node's goodbye, the client must
// move to the next node without delay.
func TestAddresses(t *testing.T) {
	later := wire.Goodbye{Reason: wire.Shutdown, After: time.Hour}
	first := &script{serve: func(c *scripted, f wire.Frame) {
		c.submitted(f)
		c.Write(wire.End(later.Append(wire.Begin(nil, wire.KindGoodbye, 0, 0)), 0))
		c.Close()
	}}
	second := &script{serve: func(c *scripted, f wire.Frame) { c.submitted(f) }}
	start := startScript(t, first)
	list := "127.0.0.1:1, " + startScript(t, second) + "," + start
	c := connectWith(t, list, Options{Credential: Custom("somebody"), First: start})
	for range 3 {
		r := leaderboard.SubmitRequest{Board: "weekly", Score: 1}
		if _, err := c.Submit(t.Context(), r); err != nil {
			t.Fatal(err)
		}
	}
	if got := c.Stats().Connects; got != 2 {
		t.Errorf("%d connections, want one to each node that is up", got)
	}
}

func TestFirstIsOnlyAPreference(t *testing.T) {
	const down = "127.0.0.1:1"
	up := startScript(t, &script{})
	o := Options{Credential: Custom("somebody"), First: down}
	connectWith(t, up+","+down, o)
	if _, err := Dial(t.Context(), up, o); fault.CodeOf(err) != fault.InvalidArgument {
		t.Errorf("a first address that is not in the list: %v", err)
	}
}

// TestNoNodeIsThere checks that a failed Dial reports every node's error, since any of them may explain the failure.
func TestNoNodeIsThere(t *testing.T) {
	full := wire.Goodbye{Reason: wire.Overloaded, Text: "come later"}
	first := startScript(t, &script{hello: func(c *scripted, _ wire.Frame) {
		c.Write(wire.End(full.Append(wire.Begin(nil, wire.KindGoodbye, 0, 0)), 0))
		c.Close()
	}})
	_, err := Dial(t.Context(), first+",127.0.0.1:1", Options{Credential: Custom("somebody")})
	if !Retryable(err) || !strings.Contains(err.Error(), "come later") ||
		!strings.Contains(err.Error(), "127.0.0.1:1: connect") {
		t.Error(err)
	}
}

func TestAddressesAreChecked(t *testing.T) {
	for _, list := range []string{"", ",", "a:1,", "a:1,,b:2", "127.0.0.1", "a:1,b", "a:", "a:0", "a:70000",
		"http://127.0.0.1:7400", "127.0.0.1:7400/", "a:1 b:2", "::1", "[::1]"} {
		_, err := Dial(t.Context(), list, Options{Credential: Custom("somebody")})
		if fault.CodeOf(err) != fault.InvalidArgument || !strings.Contains(err.Error(), "want host:port") {
			t.Errorf("%q: %v", list, err)
		}
	}
	addr := startScript(t, &script{})
	c, err := Dial(t.Context(), "the game", Options{Credential: Custom("somebody"),
		Dial: func(context.Context, string) (net.Conn, error) { return net.Dial("tcp", addr) }})
	if err != nil {
		t.Errorf("an address that only Options.Dial understands: %v", err)
	}
	c.Close()
}

// TestRestartsSpreadClients checks that a rolling restart does not concentrate the clients on one node.
func TestRestartsSpreadClients(t *testing.T) {
	const clients = 1000
	nodes := []string{"a:1", "b:1", "c:1", "d:1", "e:1"}
	at := map[string]int{}
	var all [clients]addresses
	for i := range all {
		all[i], _ = newAddresses(strings.Join(nodes, ","), "")
	}
	for _, down := range nodes {
		for i := range all {
			if a := &all[i]; a.all[0] == down {
				a.putLast(down)
			}
		}
	}
	for i := range all {
		at[all[i].all[0]]++
	}
	for node, n := range at {
		if n > clients/2 {
			t.Errorf("%d of %d are at %s", n, clients, node)
		}
	}
}
