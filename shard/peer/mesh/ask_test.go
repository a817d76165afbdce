package mesh

import (
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/peer"
)

// TestAsk checks that a one-off call from outside the cluster may use only the Members channel.
func TestAsk(t *testing.T) {
	asked := open(t, options(1))
	from := make(chan grid.Origin, 1)
	handler := func(o grid.Origin, body []byte, answer func([]byte)) {
		from <- o
		echo(o, body, answer)
	}
	asked.Serve(peer.Members, handler)
	asked.Serve(peer.Requests, handler)
	seen := watch(asked)
	asked.Start()
	address := asked.Address()

	o := options(0)
	o.Cluster = grid.ID{}
	stranger := open(t, o)
	stranger.Start()
	if got := ask(stranger, address, peer.Members, "may I"); got != (outcome{"echo may I", nil}) {
		t.Errorf("a question without a number: %+v", got)
	}
	if got := <-from; got != 0 {
		t.Errorf("a node without a number is taken for %v", got)
	}
	if got := ask(stranger, address, peer.Requests, "x"); !errors.Is(got.err, peer.ErrUnreachable) {
		t.Errorf("a request without a number: %+v", got)
	}

	stranger.SetSelf(7, testCluster, 0)
	if got := ask(stranger, address, peer.Members, "and now"); got.err != nil || <-from != grid.OriginOf(7, 1) {
		t.Errorf("a node's question: %+v", got)
	}
	if got := ask(stranger, address, peer.Requests, "x"); !errors.Is(got.err, peer.ErrUnreachable) {
		t.Errorf("the request of a node that is not in the topology: %+v", got)
	}
	if events := seen.take(); len(events) > 0 {
		t.Errorf("Ask caused connection events: %v", events)
	}
}

// TestAskOfAnotherService checks that the advice is the same however a process that is not a node reacts.
func TestAskOfAnotherService(t *testing.T) {
	for name, react := range map[string]func(net.Conn){
		"rejects": func(c net.Conn) { c.Write([]byte("HTTP/1.1 400 Bad Request\r\n\r\n")) },
		"closes":  func(net.Conn) {},
		"waits":   func(c net.Conn) { io.Copy(io.Discard, c) },
	} {
		bubble(t, func(t *testing.T, n *memory) {
			other := otherService(t, n, react)
			defer other.Close()
			m, _ := start(t, memoryOptions(n, 1))
			got := ask(m, "other:1", peer.Members, "may I")
			var refusal *peer.Refusal
			if !errors.As(got.err, &refusal) || !strings.Contains(refusal.Text, "use the peer_addr of a node") {
				t.Errorf("the process %s, and Ask fails with %v", name, got.err)
			}
		})
	}
}
