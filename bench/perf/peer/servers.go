package peer

import (
	"context"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/bench/internal/redis"
	"github.com/thronggrid/throng/bench/load"
)

// startPeers starts the Redis-compatible servers, or connects to an external one.
func (b *bench) startPeers(ctx context.Context) error {
	o := b.options
	if o.Addr != "" {
		if err := b.borrow(ctx); err != nil {
			return err
		}
		b.Cleanup(func() error { return b.release(context.WithoutCancel(ctx)) })
		b.addPeer(b.external, b.external.Name)
	} else if err := b.startPeer(ctx, o.Redis); err != nil {
		return err
	}
	b.Bench = "peer " + b.peers[0].name
	if _, err := exec.LookPath(o.Beside); err == nil {
		if err := b.startPeer(ctx, o.Beside); err != nil {
			return err
		}
	} else if o.Beside != "" {
		b.Note("%s was not found: install it in PATH to compare with it", o.Beside)
	}
	if !b.hasPeer("redis") {
		b.Note("Redis was not measured; the targets must hold against both Redis and Valkey")
	}
	if !b.hasPeer("valkey") {
		b.Note("Valkey was not measured; the targets must hold against both Redis and Valkey")
	}
	return nil
}

func (b *bench) hasPeer(name string) bool {
	return slices.ContainsFunc(b.peers, func(s *side) bool { return s.name == name })
}

// startPeer starts program. Valkey runs twice, with and without I/O threads, because they speed up
// some workloads and slow down others.
func (b *bench) startPeer(ctx context.Context, program string) error {
	s, err := b.startServer(ctx, program)
	if err != nil {
		return err
	}
	if b.hasPeer(s.Name) { // some systems install Valkey as redis-server
		s.Kill()
		b.Note("%s is a second copy of %s and was not measured", program, s.Name)
		return nil
	}
	if b.addPeer(s, s.Name); s.Name != "valkey" {
		return nil
	}
	// The count includes the main thread. Half of the cores are left to the load generator.
	threads := min(max(runtime.GOMAXPROCS(0)/2, 2), 8)
	if s, err = b.startServer(ctx, program, "--io-threads", strconv.Itoa(threads)); err == nil {
		b.addPeer(s, s.Name+" with I/O threads")
		b.peers[len(b.peers)-1].spins = true
	}
	return err
}

func (b *bench) startServer(
	ctx context.Context, program string, args ...string,
) (*redis.Server, error) {
	dir, err := b.TempDir()
	if err != nil {
		return nil, err
	}
	s, err := redis.Start(ctx, program, dir, args...)
	if err == nil {
		b.Defer(s.Kill)
	}
	return s, err
}

func (b *bench) addPeer(s *redis.Server, name string) {
	b.Env.Versions[s.Name] = s.Version
	if s.Process != nil || s.Durable() {
		b.Check(name+" fsyncs before it answers", s.Durable(),
			"appendonly %s, appendfsync %s", s.Config["appendonly"], s.Config["appendfsync"])
	} else {
		b.Note("%s may not fsync before replying, as Throng does, so writes are not comparable",
			name)
	}
	b.peers = append(b.peers, &side{name: name, addr: s.Addr, child: s.Process, server: s,
		metric: b.Peer(name, s.Config).Metric,
		boards: load.Redis(b.names, b.options.Members), chat: load.RedisChat,
		signals:  load.RedisSignals,
		listener: func(_ int, room string) load.Listener { return load.RedisListener(room) }})
}

func (s *side) title() string { return strings.ToUpper(s.name[:1]) + s.name[1:] }
