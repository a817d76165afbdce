package connect

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Sessions int           // idle sessions, at least SessionsMin
	Logins   int           // logins per round, at least 1
	Rounds   int           // number of measurement rounds, at least 1
	Warm     time.Duration // duration of the warm-up
	Pause    time.Duration // wait after each round, so that the server can close connections
	Rest     time.Duration // memory has settled once it has not fallen for this long
}

// SessionsMin is the smallest number of sessions that can be measured.
const SessionsMin = smallPart * 10

const (
	// Memory is measured twice: with 1/smallPart of the sessions, and with all of them.
	smallPart = 7
	workers   = 64
	// users is the number of existing accounts that log in repeatedly.
	users = 1000
	// Polling interval and timeout while waiting for memory to settle.
	pollEvery = time.Second
	restMax   = 2 * time.Minute
	// keepAliveEvery is the keepalive interval. Between the two memory measurements, a client can
	// be silent for two intervals plus the time needed to connect the remaining clients. That total
	// must stay below the server's idle timeout of 25 s.
	keepAliveEvery = 7 * time.Second
)

// Defaults returns the default options.
func Defaults() Options {
	return Options{
		Sessions: 14_000, Logins: 2_000, Rounds: 5,
		Warm: 15 * time.Second, Pause: time.Second, Rest: 15 * time.Second,
	}
}

type bench struct {
	*runner.Runner
	options  *Options
	protocol protocol
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	b := &bench{Runner: r, options: o, protocol: nativeProtocol{}}
	return b.run(ctx, b.warm, b.logins, b.register, b.measureMemory)
}

// Logins compares the cost of logins with the cost of plain TCP connects, on a server that r has
// already started.
func Logins(ctx context.Context, o *Options, r *runner.Runner) error {
	return (&bench{Runner: r, options: o, protocol: nativeProtocol{}}).logins(ctx)
}

func (b *bench) run(ctx context.Context, steps ...func(context.Context) error) error {
	if err := b.Start(ctx); err != nil {
		return err
	}
	b.Check("every login and presence was accepted", true, "a refusal would have ended the run")
	return runner.Steps(ctx, steps...)
}

func (b *bench) warm(ctx context.Context) error {
	b.Logf("submitting scores for %v, to warm the server up", b.options.Warm)
	names := load.Boards(nil, 1)
	if err := b.Server.CreateBoards(ctx, names...); err != nil {
		return err
	}
	const members = 10_000
	_, err := b.Measure(ctx, runner.Timing{Warm: b.options.Warm}, load.Plan{
		Conns: 8, Depth: load.DepthMax, Seed: 1,
		Dialect: load.Throng(b.Server.Key, names, members),
		Source:  load.Random(load.Submit, 1, members),
	})
	return err
}

func (b *bench) logins(ctx context.Context) error {
	if _, err := b.round(ctx, false); err != nil { // an unmeasured round creates the accounts
		return err
	}
	rounds, err := b.alternate(func(bare bool) (sample, error) { return b.round(ctx, bare) })
	noteLogins(b.Report, b.native(), rounds)
	return err
}

// round measures one batch of logins and then closes the connections. If bare is set, it only opens
// TCP connections, without logging in.
func (b *bench) round(ctx context.Context, bare bool) (sample, error) {
	login := func(i int, conn net.Conn) error { return b.protocol.login(i%users, conn) }
	ready, n := login, b.options.Logins
	if bare {
		ready = func(int, net.Conn) error { return nil }
	}
	meter, begin := process.NewMeter(b.Server.Process()), time.Now()
	var sessions []net.Conn
	conns, err := b.Players.Connect(ctx, n, workers, ready)
	if err == nil {
		// A TCP connect completes before the server accepts the connection. The server accepts in
		// order, so one more successful login proves that it has accepted all earlier connections.
		sessions, err = b.Players.Connect(ctx, 1, 1, login)
	}
	if err != nil {
		return sample{}, err
	}
	s := sample{rate: float64(n) / time.Since(begin).Seconds(), cpu: meter.PerOp(int64(n))}
	if !bare {
		sessions = append(conns, sessions...)
	}
	if err := b.leave(ctx, sessions); err != nil {
		return sample{}, fmt.Errorf("end the sessions of a round: %w", err)
	}
	b.Players.Close()
	process.Pause(ctx, b.options.Pause)
	return s, nil
}

// register creates all accounts in advance, so that they do not count as session memory.
func (b *bench) register(ctx context.Context) error {
	b.Logf("creating %d accounts", b.options.Sessions)
	for from := 0; from < b.options.Sessions; from += users {
		n := min(users, b.options.Sessions-from)
		conns, err := b.Players.Connect(ctx, n, workers, func(i int, conn net.Conn) error {
			return b.protocol.login(users+from+i, conn)
		})
		if err == nil {
			err = b.leave(ctx, conns)
		}
		b.Players.Close()
		if err != nil {
			return fmt.Errorf("create accounts: %w", err)
		}
	}
	return nil
}

func (b *bench) measureMemory(ctx context.Context) error {
	var sizes []memory
	var conns []net.Conn
	for _, n := range [2]int{b.options.Sessions / smallPart, b.options.Sessions} {
		b.Logf("opening %d sessions, then waiting until memory has not fallen for %v",
			n, b.options.Rest)
		show := func(i int, conn net.Conn) error {
			return b.protocol.show(users+len(conns)+i, conn)
		}
		more, err := b.Players.Connect(ctx, n-len(conns), workers, show)
		if err != nil {
			return err
		}
		conns = append(conns, more...)
		rss, err := b.rest(ctx, conns)
		if err != nil {
			return err
		}
		sizes = append(sizes, memory{n, rss})
		b.Logf("%d sessions: RSS %.1f MiB", n, mib(rss))
	}
	noteMemory(b.Report, b.target(), sizes[0], sizes[1])
	return nil
}

// rest keeps the sessions alive until the server's RSS stops falling, and returns the RSS in bytes.
func (b *bench) rest(ctx context.Context, crowd []net.Conn) (int64, error) {
	var seen lowWater
	const parts = int(keepAliveEvery / pollEvery)
	for begin, look := time.Now(), 0; ; process.Pause(ctx, pollEvery) {
		for i := look % parts; i < len(crowd); i += parts {
			conn := crowd[i]
			err := load.Within(ctx, conn, endTimeout, func() error {
				return b.protocol.keepAlive(conn)
			})
			if err != nil {
				return 0, fmt.Errorf("idle session %d: %w", i+1, err)
			}
		}
		look++
		m, err := b.Server.Process().Memory()
		if err != nil {
			return 0, err
		}
		if ctx.Err() != nil {
			return 0, context.Cause(ctx)
		}
		now := time.Since(begin)
		if seen.look(m.RSS, now) >= b.options.Rest || now > restMax {
			return m.RSS, nil
		}
	}
}

const endTimeout = 10 * time.Second

func (b *bench) leave(ctx context.Context, conns []net.Conn) error {
	return load.Each(ctx, len(conns), workers, func(i int) error {
		return load.Within(ctx, conns[i], endTimeout, func() error {
			return b.protocol.end(conns[i])
		})
	})
}

// RunJSON is Run with Nakama's JSON protocol. Players authenticate over HTTP beforehand, so a
// measured login only opens a realtime socket.
func (o *Options) RunJSON(ctx context.Context, r *runner.Runner) error {
	b := &bench{Runner: r, options: o}
	authenticate := func(ctx context.Context) error {
		r.Logf("logging %d players in over HTTP", users+o.Sessions)
		tokens, err := r.Players.Logins(ctx, "bench-user", users+o.Sessions)
		b.protocol = nakamaProtocol{tokens}
		return err
	}
	return b.run(ctx, b.warm, authenticate, b.logins, b.measureMemory)
}

// alternate calls measure twice per round: first with bare set, for the baseline, and then for the
// full operation.
func (b *bench) alternate(measure func(bare bool) (sample, error)) (rounds []round, err error) {
	for i := range b.options.Rounds {
		var r round
		if r.bare, err = measure(true); err == nil {
			r.login, err = measure(false)
		}
		if err != nil {
			return nil, err
		}
		rounds = append(rounds, r)
		b.Logf("round %d: %.0f/s, %.1f µs CPU | baseline %.0f/s, %.1f µs CPU",
			i+1, r.login.rate, r.login.cpu, r.bare.rate, r.bare.cpu)
	}
	return rounds, nil
}
