package mesh

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

// loopback implements Network with real TCP sockets.
type loopback struct{}

func (loopback) Listen(address string) (net.Listener, error) { return net.Listen("tcp", address) }

func (loopback) Dial(ctx context.Context, address string) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if errors.Is(err, syscall.ECONNREFUSED) {
		err = fmt.Errorf("%w: %w", ErrRefused, err)
	}
	return c, err
}

func draw(b []byte) { rand.Read(b) }

// testCluster is the default cluster ID in tests.
var testCluster = grid.ID{1, 2, 3}

// options returns the options for a node on the loopback interface.
func options(number uint32) Options {
	return Options{Network: loopback{}, Random: draw, Clock: clock.Real(),
		Logger: slog.New(slog.NewTextHandler(io.Discard, nil)), Listen: "127.0.0.1:0",
		Number: number, Cluster: testCluster, Incarnation: 1, LevelMin: 1, LevelMax: 5,
		Secret: []byte("the secret of all of the tests")}
}

// seen collects a mesh's connection events.
type seen struct {
	mu     sync.Mutex
	events []peer.Event
	more   chan struct{}
}

func watch(m *Mesh) *seen {
	s := &seen{more: make(chan struct{}, 1)}
	m.Watch(func(e peer.Event) {
		s.mu.Lock()
		s.events = append(s.events, e)
		s.mu.Unlock()
		select {
		case s.more <- struct{}{}:
		default:
		}
	})
	return s
}

// take returns and clears the collected events.
func (s *seen) take() []peer.Event {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := s.events
	s.events = nil
	return out
}

// next waits for the next event and removes it from the queue.
func (s *seen) next(t testing.TB) peer.Event {
	t.Helper()
	for limit := time.After(20 * time.Second); ; {
		s.mu.Lock()
		if len(s.events) > 0 {
			e := s.events[0]
			s.events = s.events[1:]
			s.mu.Unlock()
			return e
		}
		s.mu.Unlock()
		select {
		case <-s.more:
		case <-limit:
			t.Fatal("no event")
		}
	}
}

// want waits for the next event and fails the test unless it matches the arguments.
func (s *seen) want(t testing.TB, number uint32, incarnation uint64, state peer.State) {
	t.Helper()
	want := peer.Event{Node: grid.OriginOf(number, incarnation), State: state}
	if got := s.next(t); got.Node != want.Node || got.State != want.State || got.Why != nil {
		t.Fatalf("event %+v, want %+v", got, want)
	}
}

// echo replies to a call with "echo " followed by the request body.
func echo(_ grid.Origin, body []byte, answer func([]byte)) {
	if answer != nil {
		answer(append([]byte("echo "), body...))
	}
}

func open(t testing.TB, o Options) *Mesh {
	t.Helper()
	m, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(m.Close)
	return m
}

// join makes meshes known to each other.
func join(meshes ...*Mesh) {
	var nodes []peer.Node
	for _, m := range meshes {
		nodes = append(nodes, peer.Node{Number: m.o.Number, Address: m.Address()})
	}
	for _, m := range meshes {
		m.SetNodes(nodes)
	}
}

// outcome holds the reply or error of a call.
type outcome struct {
	answer string
	err    error
}

func call(m *Mesh, to uint32, c peer.Channel, body string) outcome {
	got := make(chan outcome, 1)
	m.Call(to, c, []byte(body), func(answer []byte, err error) { got <- outcome{string(answer), err} })
	return <-got
}

func ask(m *Mesh, address string, c peer.Channel, body string) outcome {
	got := make(chan outcome, 1)
	m.Ask(address, c, []byte(body), func(answer []byte, err error) { got <- outcome{string(answer), err} })
	return <-got
}
