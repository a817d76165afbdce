package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/thronggrid/throng/shard/meta"
)

// TestDeclaredDeadWhileItStarts partitions a node after its start is registered but before it gets the reply. By the
// time it retries it has been declared dead, so it must restart itself.
func TestDeclaredDeadWhileItStarts(t *testing.T) {
	parallel(t)
	inBubble(t, func(t *testing.T, seed uint64) {
		w := newWorld(t, seed, size{3, 1})
		go w.net.run()
		for _, n := range w.nodes {
			n.start()
		}
		w.await(settleWithin, w.unsettled)
		n := w.nodes[2]
		at, life := n.running()
		before := at.Shards.Origin()
		n.crash(life)
		w.net.setLate("", n.addr, time.Second)
		n.start()
		w.await(settleWithin, func() string {
			if is := w.topology().Node(before.Node()); is.Incarnation == before.Incarnation() {
				return "the second start is not registered"
			}
			return ""
		})
		w.isolate(n, bothWays, 3*deadAfter)
		w.net.setLate("", n.addr, 0)
		w.await(settleWithin, func() string {
			if !w.topology().Is(before.Node(), meta.Dead) {
				return "the node that was cut off is not declared dead"
			}
			return ""
		})
		w.await(settleWithin, w.unsettled)
		w.close()
		if err := w.failed(); err != nil {
			t.Error(err)
		}
	})
}

// TestANodeAloneBecomesTheFirstOfMany converts a single node to a cluster under repeated power failures. It must keep
// its data and let others join.
func TestANodeAloneBecomesTheFirstOfMany(t *testing.T) {
	parallel(t)
	inBubbles(t, 2, func(t *testing.T, seed uint64) {
		w := newWorld(t, seed, size{3, 2})
		w.alone.Store(true)
		go w.net.run()
		first := w.nodes[0]
		first.start()
		c := w.newClient(1, newNumbers(1))
		if !c.create() || c.submit(first) != done {
			t.Error("a single node rejected a score")
		}
		w.alone.Store(false)
		for cut := 1; cut < 16; cut++ {
			_, life := first.running()
			first.crash(life)
			first.cutStart(cut)
			w.await(settleWithin, func() string { return w.lacksScore(c, first) })
		}
		for _, n := range w.nodes[1:] {
			n.start()
		}
		w.await(settleWithin, w.unsettled)
		c = w.newClient(2, newNumbers(2)) // a new client, because submit made the old one bypass the router
		for _, n := range w.nodes {
			w.await(settleWithin, func() string { return w.lacksScore(c, n) })
		}
		w.close()
		if err := w.failed(); err != nil {
			t.Error(err)
		}
	})
}

// lacksScore describes why a node does not show the expected score, or returns "".
func (w *world) lacksScore(c *client, n *node) string {
	n.mu.Lock()
	serves := n.now != nil && n.now.at != nil
	n.mu.Unlock()
	if serves && w.shows(c, n) == 1 {
		return ""
	}
	w.failIf(serves && w.showsNobody(c, n), "node %d has lost the score", n.index)
	return fmt.Sprintf("node %d does not show the score", n.index)
}

// cutStart starts a node, and cuts its power before one of its first syncs.
func (n *node) cutStart(sync int) {
	n.mu.Lock()
	life := n.life + 1
	n.disk.cutAt(sync, func() { n.crash(life) })
	n.mu.Unlock()
	n.start()
}
