package sessions

import (
	"log/slog"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/netio/internal/broadcast"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/internal/conns/connstest"
)

// silentShards is a fake that records the connection of each command, and never answers.
type silentShards struct {
	farShards
	sent []uint64
}

func (s *silentShards) Open(grid.Deliver) grid.ShardClient { return s }

func (s *silentShards) Write(_ grid.Slot, _ grid.Kind, _ grid.RequestID, _ []byte, ref grid.Ref) error {
	s.sent = append(s.sent, ref.Conn)
	return nil
}

// closer is a handler for a loop whose connections only close.
type closer struct {
	Handler
	l *Loop
}

func (closer) Blocked(*conns.Conn) bool { return false }
func (closer) Settled(*conns.Conn) bool { return true }
func (closer) Flush()                   {}
func (c closer) Closed(k *conns.Conn)   { c.l.EndClient(sessionOf(k)) }
func (c closer) Turn(ticked bool) bool  { return c.l.MaintainSessions(ticked) }

// stopWith stops a server that has n sessions, and closes their connections.
func stopWith(t *testing.T, n int, dismiss time.Duration) (*Loop, *silentShards) {
	log, shards := slog.New(slog.DiscardHandler), new(silentShards)
	calls := call.New(call.Options{Now: func() int64 { return 1 }, Logger: log})
	c := conns.New(t.Context(), conns.Options{Loops: 1, ConnectionsMax: n, UnauthenticatedMax: n,
		HelloTimeout: time.Hour, DismissTime: dismiss, Now: calls.Now, Logger: log})
	l := new(Loop)
	fan := broadcast.NewFanOut(c, 1, 1, nil, log)
	l.Init(New(c, Options{Calls: calls}), fan, shards, connstest.Events{}, closer{l: l})
	clients := make([]Client, n)
	for i := range clients {
		k := &clients[i]
		l.Open(new(connstest.Socket), &k.Conn, k)
		k.Greet(false)
		k.Welcome()
		k.Mark(bound, true)
	}
	c.Leave()
	_ = l.Run(t.Context())
	for i := range clients {
		clients[i].Closed()
	}
	for l.MaintainSessions(false) {
	}
	return l, shards
}

// A stopping single node detaches its sessions only if they are few.
func TestLargeSingleNodeAbandonsSessions(t *testing.T) {
	for sessions, want := range map[int]int{1000: 1000, 12_000: 0} {
		if l, shards := stopWith(t, sessions, 0); len(shards.sent) != want || len(l.detaching) != want {
			t.Errorf("%d of %d sessions are detached, want %d", len(shards.sent), sessions, want)
		}
	}
}

// A stopping node of a cluster detaches all its sessions, with a limited number of commands in flight.
func TestStopPacesDetaches(t *testing.T) {
	const sessions = 12_000
	l, shards := stopWith(t, sessions, time.Second)
	for answered := 0; answered < sessions; {
		if got, want := len(shards.sent)-answered, min(stopDetachesMax, sessions-answered); got != want {
			t.Fatalf("%d detaches are in flight, want %d", got, want)
		}
		for ; answered < len(shards.sent); answered++ {
			l.detached(shards.sent[answered], nil)
		}
		for l.MaintainSessions(false) {
		}
	}
	if len(l.detaching) > 0 {
		t.Errorf("%d detaches remain", len(l.detaching))
	}
}
