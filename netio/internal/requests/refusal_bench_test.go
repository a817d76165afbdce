package requests

import (
	"log/slog"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/netio/internal/broadcast"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/internal/conns/connstest"
	"github.com/thronggrid/throng/netio/internal/sessions"
	"github.com/thronggrid/throng/netio/wire"
)

type noShards struct{ grid.Shards }

func (noShards) Open(grid.Deliver) grid.ShardClient { return nil }

// connect opens an authenticated fake connection on a loop that the test drives.
func connect(t testing.TB) (*Loop, *Conn, *connstest.Socket) {
	log := slog.New(slog.DiscardHandler)
	calls := call.New(call.Options{Now: func() int64 { return 1 }, Logger: log})
	c := conns.New(t.Context(), conns.Options{Loops: 1, ConnectionsMax: 1, UnauthenticatedMax: 1,
		OutBytesMax: 1 << 20, HelloTimeout: time.Hour, Now: calls.Now, Logger: log})
	s := New(c, Options{Running: t.Context(), Calls: calls, PendingMax: 10,
		FanOut: broadcast.NewFanOut(c, 1, 1, nil, log)})
	l, k, socket := new(Loop), new(Conn), new(connstest.Socket)
	l.Init(s, sessions.New(c, sessions.Options{Calls: calls, Logger: log}), noShards{}, connstest.Events{})
	l.Open(socket, &k.Conn, k)
	k.Greet(false)
	k.Welcome()
	return l, k, socket
}

// BenchmarkRefusals measures the cost of rejecting a rate-limited request.
func BenchmarkRefusals(b *testing.B) {
	l, k, socket := connect(b)
	l.server.SetRates(&Rates{Session: rate.Every(time.Hour, 0, "session_requests_per_second")})
	f := wire.Frame{Kind: wire.KindPing, ID: 1}
	b.ReportAllocs()
	for n := 0; b.Loop(); n++ {
		k.bucket = 0
		if l.admit(k, l.NewRequest(&k.Client, &f), rate.Whole) {
			b.Fatal("it was let in")
		}
		if n%100 == 0 {
			l.EndEvent()
			socket.Got = socket.Got[:0]
		}
	}
}
