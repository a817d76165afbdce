package sim

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/shard/peer"
)

// countsAsExited reports whether logins on one node give up the sessions on another.
func countsAsExited(by, other *life) bool {
	return by.at.Cluster.Exited().Dead(other.at.Shards.Origin())
}

func (w *world) cutBetween(a, b *node) {
	w.net.setCut(a.addr, b.addr, true)
	w.net.setCut(b.addr, a.addr, true)
}

func TestBrokenLinkIsNoExit(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		a, b := w.nodes[0], w.nodes[1]
		first, second := a.gateway(), b.gateway()
		w.cutBetween(a, b)
		sawExit := false
		check := func(by *life, other *node, otherLife *life) {
			if countsAsExited(by, otherLife) {
				sawExit = true
				w.failIf(other.gateway() != nil, "node %d counts as exited, but serves players", other.index)
			}
		}
		for until := time.Now().Add(deadAfter); time.Now().Before(until); time.Sleep(20 * time.Millisecond) {
			check(first, b, second)
			check(second, a, first)
		}
		// One of the two has sent its players away, and they need their seats on the other.
		w.failIf(!sawExit, "the excluded node has not exited")
		w.heal()
	})
}

func TestIsolatedNodeReportsNoExits(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		isolated := w.nodes[0].gateway()
		w.cutBetween(w.nodes[0], w.nodes[1])
		time.Sleep(time.Second) // so that it notices one loss before the other
		w.cutBetween(w.nodes[0], w.nodes[2])
		for range 80 {
			time.Sleep(100 * time.Millisecond)
			exited := isolated.at.Cluster.Exited()
			w.failIf(len(exited) > 0, "the isolated node reports %v", exited)
		}
		w.heal()
	})
}

func TestFailedNodeExitsAtOnce(t *testing.T) {
	parallel(t)
	const margin = 300 * time.Millisecond
	withCluster(t, size{3, 3}, func(w *world) {
		healthy, hung := w.nodes[0].gateway(), w.nodes[1].gateway()
		w.pause(w.nodes[1], peer.SilenceMax+2*margin, false)
		time.Sleep(peer.SilenceMax + margin)
		w.failIf(!countsAsExited(healthy, hung), "a hung node has not exited")
		w.repair()
		w.failIf(len(healthy.at.Cluster.Exited()) > 0, "a node that is back has exited")

		at, life := w.nodes[2].running()
		killed := at.Shards.Origin()
		w.nodes[2].crash(life)
		time.Sleep(margin)
		w.failIf(!healthy.at.Cluster.Exited().Dead(killed), "a killed node has not exited")
		w.heal()
	})
}
