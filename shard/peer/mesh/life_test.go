package mesh

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/peer"
)

// states returns the state of each event.
func states(events []peer.Event) (out []peer.State) {
	for _, e := range events {
		out = append(out, e.State)
	}
	return out
}

// TestDialsCross makes two nodes dial each other at once. One connection must survive, and discarding the other must
// not cause a connection event.
func TestDialsCross(t *testing.T) {
	for seed := range uint64(60) {
		bubble(t, func(t *testing.T, n *memory) {
			r := mathrand.New(mathrand.NewPCG(seed, 0))
			n.delay = func() time.Duration { return time.Duration(r.IntN(3)) * time.Millisecond }
			a, eventsA := start(t, memoryOptions(n, 1))
			b, eventsB := start(t, memoryOptions(n, 2))
			join(a, b)
			time.Sleep(10 * time.Second)
			for _, events := range []*seen{eventsA, eventsB} {
				if got := states(events.take()); !slices.Equal(got, []peer.State{peer.Up}) {
					t.Errorf("seed %d: %v", seed, got)
				}
			}
			if got := len(n.connections()); got != 2 {
				t.Errorf("seed %d: %d ends of connections, want 2", seed, got)
			}
			both := make(chan outcome, 2)
			a.Call(2, peer.Snapshot, nil, func(_ []byte, err error) { both <- outcome{err: err} })
			b.Call(1, peer.Snapshot, nil, func(_ []byte, err error) { both <- outcome{err: err} })
			for range 2 {
				if got := <-both; got.err != nil {
					t.Errorf("seed %d: a call when both dial for snapshots: %v", seed, got.err)
				}
			}
			synctest.Wait()
			if got := len(n.connections()); got != 4 {
				t.Errorf("seed %d: %d connection ends including snapshot connections, want 4", seed, got)
			}
			time.Sleep(2 * bulkIdleMax)
			if got := len(n.connections()); got != 2 {
				t.Errorf("seed %d: %d ends of connections long after the snapshot, want 2", seed, got)
			}
		})
	}
}

// TestSilence checks that an idle node stays Up. A partitioned node must be reported as Down (not Gone), and calls to
// it must fail. It must reconnect when the partition heals.
func TestSilence(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		a, events := start(t, memoryOptions(n, 1))
		b, _ := start(t, memoryOptions(n, 2))
		join(a, b)
		events.want(t, 2, 1, peer.Up)
		time.Sleep(time.Minute)
		if got := events.take(); len(got) > 0 {
			t.Fatalf("a minute without messages: %v", got)
		}
		n.part()
		began := time.Now()
		got := make(chan error, 1)
		a.Call(2, peer.Requests, []byte("x"), func(_ []byte, err error) { got <- err })
		if err := <-got; !errors.Is(err, peer.ErrLost) {
			t.Errorf("a call to a silent node: %v", err)
		}
		if took := time.Since(began); took < 3*time.Second || took > 6*time.Second {
			t.Errorf("the node was given up after %v", took)
		}
		events.want(t, 2, 1, peer.Down)
		time.Sleep(20 * time.Second)
		if err := a.Tell(2, peer.Requests, nil); !errors.Is(err, peer.ErrUnreachable) {
			t.Errorf("a message to a node that is down: %v", err)
		}
		n.heal()
		events.want(t, 2, 1, peer.Up)
		if took := time.Since(began); took > 35*time.Second {
			t.Errorf("it was up again after %v", took)
		}
	})
}

// TestStuck checks that a peer that stops reading is disconnected. Until then, the data queued for that peer must stay
// within QueueBytesMax.
func TestStuck(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		o := memoryOptions(n, 1)
		o.QueueBytesMax = 1 << 20
		a, events := start(t, o)
		b, _ := start(t, memoryOptions(n, 2))
		join(a, b)
		events.want(t, 2, 1, peer.Up)
		synctest.Wait()
		for _, end := range n.connections() { // make node b stop reading
			if a.node(2).links[forMain].mu.live.handshake.raw != end {
				end.setDeaf(true)
			}
		}
		b.mu.Lock()
		b.mu.keepalive.Stop() // otherwise node b would time out and close the connection
		b.mu.Unlock()
		// A read that has begun still completes. It would otherwise make room while the queue fills.
		if err := a.Tell(2, peer.Pushes, nil); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		sent, err := 0, error(nil)
		for ; err == nil; sent++ {
			err = a.Tell(2, peer.Pushes, make([]byte, 10_000))
		}
		if want := 1 << 20 / 10_000; !errors.Is(err, peer.ErrUnreachable) || sent < want-2 || sent > want+2 {
			t.Errorf("%d messages were taken, want about %d; then %v", sent, want, err)
		}
		if got := a.Stats().Peers[0].QueueBytes; got > 1<<20 || got < 1<<19 {
			t.Errorf("%d bytes wait", got)
		}
		for range 12 {
			b.Tell(1, peer.Pushes, nil)
			time.Sleep(time.Second / 2)
		}
		if got := states(events.take()); !slices.Equal(got, []peer.State{peer.Down, peer.Up}) {
			t.Errorf("6 s after it has stopped to read: %v", got)
		}
		if err := a.Tell(2, peer.Pushes, nil); err != nil {
			t.Errorf("a message after it is up: %v", err)
		}
	})
}

// TestOneWay checks that a node is reported Down if it still reads but none of its messages arrive.
func TestOneWay(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		a, events := start(t, memoryOptions(n, 1))
		b, _ := start(t, memoryOptions(n, 2))
		join(a, b)
		events.want(t, 2, 1, peer.Up)
		synctest.Wait()
		b.mu.Lock()
		b.mu.keepalive.Stop() // keep node b from closing the connection itself
		b.mu.Unlock()
		a.node(2).links[forMain].senders.Load().handshake.raw.(*memoryConn).setDeaf(true)
		time.Sleep(6 * time.Second)
		if got := states(events.take()); !slices.Equal(got, []peer.State{peer.Down, peer.Up}) {
			t.Errorf("6 s after the last message: %v", got)
		}
	})
}

// TestGone checks the connection events for a peer: Gone when its process exits, Up after a restart, and Down if only
// its connections break.
func TestGone(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		a, events := start(t, memoryOptions(n, 1))
		b, _ := start(t, memoryOptions(n, 2))
		join(a, b)
		events.want(t, 2, 1, peer.Up)
		time.Sleep(time.Minute)

		n.reset()
		events.want(t, 2, 1, peer.Down)
		events.want(t, 2, 1, peer.Up)
		time.Sleep(time.Minute)

		began := time.Now()
		b.Close()
		events.want(t, 2, 1, peer.Gone)
		if took := time.Since(began); took > 100*time.Millisecond {
			t.Errorf("that it is gone was known after %v", took)
		}
		time.Sleep(time.Minute)
		o := memoryOptions(n, 2)
		o.Incarnation = 2
		b, _ = start(t, o)
		join(a, b)
		events.want(t, 2, 2, peer.Up)
		time.Sleep(time.Minute)

		// Now simulate an exit in which the connections close before the listener does.
		b.SetSelf(0, testCluster, 0)     // node number 0 stops b from redialling
		dying, _ := n.Listen(b.o.Listen) // replace b's listener with one that never accepts
		n.reset()
		time.Sleep(20 * time.Millisecond)
		dying.Close()
		events.want(t, 2, 2, peer.Gone)

		if got := states(events.take()); len(got) > 0 {
			t.Errorf("more events: %v", got)
		}
	})
}

// TestGoneIsSure checks that "connection refused" counts as proof of a peer's exit only if the peer has answered at
// that address before.
func TestGoneIsSure(t *testing.T) {
	for name, test := range map[string]struct {
		address string
		want    peer.State
	}{"its own": {"b:1", peer.Gone}, "a wrong one": {"nowhere:1", peer.Down}} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T, n *memory) {
				b, _ := start(t, memoryOptions(n, 1)) // node 1 dials node 2
				a, events := start(t, memoryOptions(n, 2))
				b.SetNodes([]peer.Node{{Number: 2, Address: a.o.Listen}})
				a.SetNodes([]peer.Node{{Number: 1, Address: test.address}})
				events.want(t, 1, 1, peer.Up)
				time.Sleep(time.Minute)
				b.Close()
				events.want(t, 1, 1, test.want)
				time.Sleep(time.Minute)
				if got := events.take(); len(got) > 0 {
					t.Errorf("and then %v", got)
				}
			})
		})
	}
}

// TestRemoved checks that a node removed from the topology is reported as Down and cannot be called.
func TestRemoved(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		a, events := start(t, memoryOptions(n, 1))
		b, eventsB := start(t, memoryOptions(n, 2))
		join(a, b)
		events.want(t, 2, 1, peer.Up)
		eventsB.want(t, 1, 1, peer.Up)
		a.SetNodes(nil)
		events.want(t, 2, 1, peer.Down)
		eventsB.want(t, 1, 1, peer.Down)
		time.Sleep(10 * time.Second)
		if got := b.Stats().Peers[0]; !strings.Contains(got.Failure, "not in the topology") {
			t.Errorf("what the removed node knows: %+v", got)
		}
		if got := call(a, 2, peer.Requests, ""); !errors.Is(got.err, peer.ErrUnreachable) {
			t.Errorf("a call to a removed node: %v", got.err)
		}
		join(a, b)
		events.want(t, 2, 1, peer.Up)
	})
}

// TestRefusals checks that incompatible nodes exchange no messages, and that each logs the reason once.
func TestRefusals(t *testing.T) {
	ours := certificates(t)
	for name, test := range map[string]struct {
		change func(*Options)
		reason peer.Reason
		says   string
	}{
		"secret":  {func(o *Options) { o.Secret = []byte("somebody else's secret") }, peer.BadSecret, "secret_file"},
		"cluster": {func(o *Options) { o.Cluster = grid.ID{9} }, peer.BadCluster, "`join`"},
		"new":     {func(o *Options) { o.Cluster = grid.ID{} }, peer.NotJoined, "not part of a cluster"},
		"ahead":   {func(o *Options) { o.Clock = offsetClock{o.Clock, 600 * time.Millisecond} }, peer.BadClock, "NTP"},
		"behind":  {func(o *Options) { o.Clock = offsetClock{o.Clock, -600 * time.Millisecond} }, peer.BadClock, "NTP"},
		"level":   {func(o *Options) { o.LevelMin, o.LevelMax = 6, 7 }, peer.BadLevel, "stop all nodes"},
		"unknown": {func(o *Options) { o.Number = 3 }, peer.UnknownNode, "not in the topology"},
		"TLS":     {func(o *Options) { o.Certificates = ours }, peer.BadCertificate, "peer_tls_ca_file"},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T, n *memory) {
				var logs [2]bytes.Buffer
				var m [2]*Mesh
				var events [2]*seen
				for i := range m {
					o := memoryOptions(n, uint32(i+1))
					o.Network = buffered{n}
					if i == 1 {
						test.change(&o)
					}
					o.Logger = slog.New(slog.NewTextHandler(&logs[i], nil))
					m[i], events[i] = start(t, o)
				}
				m[0].SetNodes([]peer.Node{{Number: 2, Address: m[1].o.Listen}})
				m[1].SetNodes([]peer.Node{{Number: 1, Address: m[0].o.Listen}})
				time.Sleep(time.Minute)
				if r := m[0].Refusal(2); r == nil || (r.Reason == peer.BadClock) != (test.reason == peer.BadClock) {
					t.Errorf("the refusal is %+v", r)
				}
				m[0].Close()
				m[1].Close()
				for i := range m {
					said := logs[i].String()
					n := strings.Count(said, "was refused")
					if n < 1 || n > 3 || !strings.Contains(said, test.says) ||
						!strings.Contains(said, fmt.Sprintf("reason=%d", test.reason)) {
						t.Errorf("node %d logged %d refusals in a minute:\n%s", i+1, n, said)
					}
					if got := events[i].take(); len(got) > 0 {
						t.Errorf("node %d got %v", i+1, got)
					}
				}
			})
		})
	}
}

// TestNoNode checks that a node logs one warning if an unrelated service answers at a peer's address. The warning is
// delayed, because an exiting peer briefly looks the same.
func TestNoNode(t *testing.T) {
	for after, want := range map[time.Duration]int{4 * time.Second: 0, time.Minute: 1} {
		bubble(t, func(t *testing.T, n *memory) {
			var logs bytes.Buffer
			o := memoryOptions(n, 1)
			o.Logger = slog.New(slog.NewTextHandler(&logs, nil))
			a, _ := start(t, o)
			other := otherService(t, n, func(net.Conn) {})
			a.SetNodes([]peer.Node{{Number: 2, Address: "other:1"}})
			time.Sleep(after)
			if got := a.Stats().Peers[0].Failure; !strings.Contains(got, "peer_addr") {
				t.Errorf("the node is not reached because %q", got)
			}
			other.Close()
			time.Sleep(time.Minute)
			if got := a.Stats().Peers[0].Failure; got != ErrRefused.Error() {
				t.Errorf("nobody listens, and the node is not reached because %q", got)
			}
			a.Close()
			if got := strings.Count(logs.String(), "closed the connection"); got != want {
				t.Errorf("in %v it was logged %d times, want %d:\n%s", after, got, want, &logs)
			}
		})
	}
}

// TestJustJoined has a new node dial a peer that has not yet learned of the join. The refused connection must not be
// logged.
func TestJustJoined(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		var logs bytes.Buffer
		log := slog.New(slog.NewTextHandler(&logs, nil)) // one logger, so that the nodes' writes do not race
		o := memoryOptions(n, 1)
		o.Logger = log
		a, events := start(t, o)
		o = memoryOptions(n, 2)
		o.Logger = log
		b, _ := start(t, o)
		b.SetNodes([]peer.Node{{Number: 1, Address: a.o.Listen}})
		time.Sleep(3 * time.Second)
		join(a, b)
		events.want(t, 2, 1, peer.Up)
		a.Close()
		b.Close()
		if said := logs.String(); strings.Contains(said, "refused") {
			t.Error(said)
		}
	})
}

// TestMoved checks that no warning is logged when a node connects from a new address.
func TestMoved(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		var logs bytes.Buffer
		o := memoryOptions(n, 1)
		o.Logger = slog.New(slog.NewTextHandler(&logs, nil))
		a, events := start(t, o)
		a.SetNodes([]peer.Node{{Number: 2, Address: "10.0.0.9:7402"}})
		b, _ := start(t, memoryOptions(n, 2))
		b.SetNodes([]peer.Node{{Number: 1, Address: a.o.Listen}})
		events.want(t, 2, 1, peer.Up)
		time.Sleep(time.Minute)
		a.Close()
		if said := logs.String(); strings.Contains(said, "does not answer") {
			t.Error(said)
		}
	})
}

// TestNoAddress checks that a node with an unknown address is never dialled, but can dial in.
func TestNoAddress(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		a, events := start(t, memoryOptions(n, 1))
		a.SetNodes([]peer.Node{{Number: 2}})
		time.Sleep(time.Minute)
		b, _ := start(t, memoryOptions(n, 2))
		b.SetNodes([]peer.Node{{Number: 1, Address: a.o.Listen}})
		events.want(t, 2, 1, peer.Up)
		if got := a.Stats().Peers[0]; got.Failure != "" {
			t.Errorf("%+v", got)
		}
	})
}

// TestClocks checks that nodes connect if their clocks are only 400 ms apart, and that they measure the offset.
func TestClocks(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		a, events := start(t, memoryOptions(n, 1))
		o := memoryOptions(n, 2)
		o.Clock = offsetClock{o.Clock, 400 * time.Millisecond}
		b, _ := start(t, o)
		join(a, b)
		events.want(t, 2, 1, peer.Up)
		for range 2 {
			if got := a.Stats().Peers[0]; got.ClockOffsetMicros != 400_000 || got.RoundTripMicros != 0 {
				t.Errorf("measured: %+v", got)
			}
			a.node(2).offset.Store(0) // clear the offset to check that pings measure it again
			time.Sleep(time.Minute)
		}
	})
}

// TestTwins starts a second process with a connected node's number, and the same or an older incarnation. The second
// process must be refused, and the first must stay connected.
func TestTwins(t *testing.T) {
	bubble(t, func(t *testing.T, n *memory) {
		a, events := start(t, memoryOptions(n, 1))
		o := memoryOptions(n, 2)
		o.Incarnation = 5
		b, _ := start(t, o)
		join(a, b)
		events.want(t, 2, 5, peer.Up)
		for incarnation, says := range map[uint64]string{5: "two processes", 4: "old copy"} {
			o := memoryOptions(n, 2)
			o.Listen, o.Incarnation = "other:1", incarnation
			twin, heardTwin := start(t, o)
			twin.SetNodes([]peer.Node{{Number: 1, Address: a.o.Listen}})
			time.Sleep(10 * time.Second)
			if got := twin.Stats().Peers[0]; !strings.Contains(got.Failure, says) {
				t.Errorf("incarnation %d: %+v", incarnation, got)
			}
			if got := heardTwin.take(); len(got) != 1 || got[0].State != peer.Refused ||
				got[0].Node.Node() != 1 || !strings.Contains(got[0].Why.Text, says) {
				t.Errorf("incarnation %d got %v", incarnation, got)
			}
			twin.Close()
		}
		if got := events.take(); len(got) > 0 {
			t.Errorf("the first process: %v", got)
		}
	})
}
