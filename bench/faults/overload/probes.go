package overload

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/netio/client"
)

const (
	probeRate = 150 // probe requests per second
	adminRate = 4   // requests per second to the admin port

	keepAliveEvery = 5 * time.Second
)

// probe is a request that overload should not affect, because it does not use the database, the
// simulated shop or password hashing.
type probe struct {
	name string
	send func() error
}

// openProbes sets up b.probes, which use HTTP, Nakama's socket protocol and the native protocol.
func (b *bench) openProbes(ctx context.Context) error {
	if err := b.Server.CreateBoards(ctx, name); err != nil {
		return err
	}
	talker, err := b.Players.Join(ctx, 0, name+"-talker", "lobby", client.JoinOptions{})
	if err != nil {
		return err
	}
	b.Go(func() { talker.Listen(ctx, func(string) {}) })
	ping, err := b.onSocket(ctx, "-pinger", player.Ping)
	if err != nil {
		return err
	}
	join, err := b.onSocket(ctx, "-joiner",
		func(c net.Conn) error { return player.JoinChannel(c, player.RoomChannel, name) })
	if err != nil {
		return err
	}
	overHTTP := func(method, path, body string) func() error {
		return func() error {
			_, err := b.call(ctx, players-1, method, path, body)
			return err
		}
	}
	b.probes = []probe{
		{"login", overHTTP("POST", "account/authenticate/device", `{"id":"overload-device"}`)},
		{"ping", ping},
		{"board", overHTTP("GET", "leaderboard/"+name+"?limit=10", "")},
		{"function", overHTTP("POST", "rpc/echo?unwrap", "{}")},
		{"join", join},
		{"chat", func() error {
			_, _, err := talker.Say(ctx, "hello")
			return err
		}},
	}
	return b.probe(ctx, b.long/20).firstError() // warm-up
}

// onSocket opens a Nakama socket for a new player, and returns a function that calls ask on it.
// Concurrent calls of that function are serialized.
func (b *bench) onSocket(
	ctx context.Context, suffix string, ask func(net.Conn) error,
) (func() error, error) {
	socket, err := b.Players.Socket(ctx, 0, name+suffix, player.Shown)
	if err != nil {
		return nil, err
	}
	b.Cleanup(socket.Close)
	var turn sync.Mutex
	send := func() error {
		turn.Lock()
		defer turn.Unlock()
		return load.Within(ctx, socket, replyTimeout, func() error { return ask(socket) })
	}
	// Between phases nobody reads the socket, so the server's pings would go unanswered.
	b.Go(func() {
		for ctx.Err() == nil && send() == nil { // the next probe reports a failure
			process.Pause(ctx, keepAliveEvery)
		}
	})
	return send, nil
}

// newcomer creates an account, joins a room that does not exist yet, and sends a message.
func (b *bench) newcomer(ctx context.Context) error {
	p, err := b.Players.Join(ctx, 0, name+"-newcomer", "new room", client.JoinOptions{})
	if err == nil {
		_, _, err = p.Say(ctx, "hello")
	}
	return err
}

// probe sends the requests in b.probes in rotation, for the given duration.
func (b *bench) probe(ctx context.Context, long time.Duration) *tally {
	return offer(ctx, probeRate, long, func(i int) outcome {
		began := time.Now()
		err := b.probes[i%len(b.probes)].send()
		return outcome{request{serial: int64(i)}, time.Since(began), err}
	})
}

// only returns the outcomes of the i-th kind of probe request.
func (b *bench) only(i int, all []outcome) []outcome {
	return slices.DeleteFunc(slices.Clone(all),
		func(o outcome) bool { return int(o.serial)%len(b.probes) != i })
}

// leastServed returns the lowest percentage of served requests among the kinds of probe request.
func (b *bench) leastServed(t *tally) float64 {
	least := 100.0
	for i := range b.probes {
		own := tally{served: b.only(i, t.served), refused: b.only(i, t.refused),
			failed: b.only(i, t.failed)}
		least = min(least, own.percentServed())
	}
	return least
}

// byProbe formats the p50 and p99 latency of each kind of probe request.
func (b *bench) byProbe(t *tally) (text string) {
	for i, p := range b.probes {
		own := b.only(i, t.served)
		text += fmt.Sprintf(" %s %.1f/%.1f", p.name, millis(own, 50), millis(own, 99))
	}
	return text
}

// beside calls run, which must generate load for b.long. Meanwhile it checks that probe requests
// and the admin port are still served. It also compares the probes' latency with a baseline
// measured just before the load.
func (b *bench) beside(ctx context.Context, phase string, run func()) {
	before := b.probe(ctx, b.long/2)
	var during, admin *tally
	var all sync.WaitGroup
	all.Go(func() { during = b.probe(ctx, b.long) })
	all.Go(func() {
		admin = offer(ctx, adminRate, b.long, func(i int) outcome {
			path, began := "/livez", time.Now()
			if i%(5*adminRate) == 0 {
				path = "/metrics"
			}
			_, err := b.Server.Get(ctx, path)
			return outcome{took: time.Since(began), err: err}
		})
	})
	run()
	all.Wait()
	b.Logf("%s: p50/p99 in ms when idle:%s", phase, b.byProbe(before))
	b.Logf("%s: p50/p99 in ms under load:%s", phase, b.byProbe(during))
	baseline, p99 := millis(before.served, 99), millis(during.served, 99)
	b.Metric(phase+", unrelated p99 when idle", baseline, "ms")
	b.Metric(phase+", unrelated p99", p99, "ms")
	b.AtMost("T28 "+phase, p99/baseline, slowdownMax, "× the p99 of unrelated requests when idle")
	b.checkServed(phase+": pings and unrelated requests are served", during)
	b.checkServed(phase+": /livez and the admin port answer", admin)
	b.Metric(phase+", unrelated requests served, worst kind", b.leastServed(during), "%")
	b.Metric(phase+", admin requests served", admin.percentServed(), "%")
}
