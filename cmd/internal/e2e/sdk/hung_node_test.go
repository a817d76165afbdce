//go:build unix

package sdk_test

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestHungNode stops the node to which the players of all SDKs have followed their matches. While it is stopped, they
// must play on in their sessions, and new players must get past it. When it continues, it must take no session back.
// `throng bench failover` measures how long the matches stand still.
func TestHungNode(t *testing.T) {
	t.Parallel()
	c := startDirect(t)
	drivers := c.startDrivers(t, sdks)
	old, hung := c.oldAndNew(t)
	var players []*player
	for _, d := range drivers {
		relays, addrs := startingAt(t, old.Addr, hung.Addr)
		p := d.logIn(t, login{patience: 20 * time.Second}, addrs...)
		p.do("join", "play", "durable", unique())
		p.await(relays[0].isIdle, func() string { return "the player has not moved" })
		p.gets(counted(1), "ask", "add", "null")
		players = append(players, p)
	}

	program.Must(t, hung.Process().Pause())
	defer hung.Process().Continue()
	for _, p := range players {
		p.gets(counted(2), "ask", "add", "null")
	}
	for _, d := range drivers {
		for range 3 { // each starts at the hung node half of the time
			d.logIn(t, login{patience: forever}, hung.Addr, old.Addr)
		}
	}

	program.Must(t, hung.Process().Continue(), c.Ready(t.Context()))
	for _, p := range players {
		p.gets(counted(3), "ask", "add", "null")
		p.sees("sessionLost")
		p.sees("state closed")
	}
}
