package sdk_test

import (
	"maps"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestGodotRooms runs the scenarios of netio/godot/test/peers/rooms.gd.
func TestGodotRooms(t *testing.T) {
	t.Parallel()
	godot.ready(t)
	testGodotRooms(t, godotDir)
}

func testGodotRooms(t *testing.T, project string) {
	addr := program.Serve(t, t.TempDir(), "--log-level", "error", "--session-grace", "10m")
	if out := runPeers(t, project, []string{addr}, func(string) {}, "rooms.gd"); out != "0 failed\n" {
		t.Error(out)
	}
}

// TestGodotPeersMove has peers follow their match to its node. The last scenario kills that node.
func TestGodotPeersMove(t *testing.T) {
	t.Parallel()
	c := startDirect(t)
	d := godot.start(t)
	for name, slow := range slowMoves {
		t.Run(name, func(t *testing.T) { playAcrossMoves(t, c, d, slow) })
	}
	t.Run("a handover after a killed node", func(t *testing.T) {
		c.plan.Store(new(movePlan))
		_, target := c.oldAndNew(t)
		kill := func(line string) {
			if line == "kill the node" {
				target.Kill()
			}
		}
		if out := runPeers(t, godotDir, c.Addrs(), kill, "rooms.gd", "cluster"); out != "kill the node\n0 failed\n" {
			t.Error(out)
		}
	})
}

// playAcrossMoves holds the moves back until the game runs.
func playAcrossMoves(t *testing.T, c *moveCluster, d *driver, slow movePlan) {
	playing := newSignal(t)
	plan := maps.Clone(slow)
	plan[atDial] = func() bool {
		<-playing.Done()
		return true
	}
	c.plan.Store(&plan)
	var movers []*mover
	var players []*player
	for _, n := range c.Nodes {
		m := c.connect(t, d, n, false)
		movers = append(movers, m)
		players = append(players, m.player)
	}
	finish := play(connectPeers(players...), 1)
	playing.raise()
	program.Eventually(t, "the players have moved", func() bool { return haveMoved(&talk{players: movers}) })
	time.Sleep(500 * time.Millisecond) // so that some packets use the new connections
	finish()
}
