package nakama

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/bench/process"
)

// server is one of the compared servers, with the data that it should hold.
type server struct {
	name, addr string
	basic      string // the Authorization header of logins
	run        string // the run's ID
	metric     func(name string, value float64, unit string)

	pid, databasePID int              // databasePID is 0 for the embedded store
	throng           *process.Throng  // nil for Nakama
	database         *postgres.Server // nil unless the run started it

	accounts  []account
	signedUp  [inFlight][]account // by connection
	retries   atomic.Int64        // during setup
	turns     int
	performed int64 // operations of the current workload, including warm-up

	// CPU time at the end of the last turn, and in total during and between turns.
	last, during, between time.Duration
}

func (b *run) newServer(name, addr, key string) *server {
	s := &server{name: name, addr: addr, run: b.id,
		basic: "Basic " + base64.StdEncoding.EncodeToString([]byte(key+":"))}
	s.metric = func(metric string, v float64, unit string) { b.r.Metric(name+": "+metric, v, unit) }
	b.servers = append(b.servers, s)
	return s
}

// start checks Nakama, and then starts the Throng servers.
func (b *run) start(ctx context.Context) error {
	if slices.Contains(b.Servers, Nakama) {
		if err := b.attach(ctx); err != nil {
			return fmt.Errorf("check Nakama at %s: %w", b.Addr, err)
		}
	}
	dir, err := b.r.TempDir()
	if err == nil {
		err = WriteModules(dir)
	}
	for _, name := range []string{Embedded, Postgres} {
		if err == nil && slices.Contains(b.Servers, name) {
			err = b.startThrong(ctx, name, dir)
		}
	}
	return err
}

func (b *run) startThrong(ctx context.Context, name, modules string) (err error) {
	s, own := b.newServer(name, "", player.APIKey), b.r.Config.Own
	own.Admin = true
	own.Args = append([]string{"--script-dir", modules, "--session-token-life", "24h"}, own.Args...)
	if name == Postgres {
		if s.database, err = b.r.StartPostgres(ctx, b.settings...); err != nil {
			return fmt.Errorf("%w (or leave postgres out of --servers)", err)
		}
		// Nakama reaches its database over TCP, which costs more than a Unix socket.
		if err := s.database.ListenTCP(ctx); err != nil {
			return err
		}
		s.databasePID = s.database.PID()
		// A median would hide periodic checkpoints, so the run takes and counts them itself.
		own.Args = append(own.Args, "--checkpoint-interval", "24h")
		own.Env = append(slices.Clip(own.Env), "THRONG_DATABASE_URL="+s.database.URL())
	}
	host, err := own.Open(ctx)
	if err != nil {
		return err
	}
	b.r.OnEnd(host.End)
	host.Describe(&b.r.Env)
	s.throng, s.addr, s.pid = host.Server, host.Server.Addr, host.Server.Process().PID()
	return nil
}

// attach checks that Nakama is ready for the run, and finds its processes.
func (b *run) attach(ctx context.Context) error {
	s := b.newServer(Nakama, b.Addr, b.Key)
	config, err := s.probe(ctx)
	if err != nil {
		return err
	}
	if config["fsync"] != "on" || config["synchronous_commit"] == "off" {
		return errors.New("its database acknowledges writes before they are on disk, " +
			"which Throng never does; turn fsync and synchronous_commit on")
	}
	self, err := findNakama(b.Addr, b.PID)
	if err != nil {
		return fmt.Errorf("find its process: %w; run it on this machine and pass --pid", err)
	}
	database, err := findDatabase(config["backend"], b.DatabasePID)
	if err != nil {
		return fmt.Errorf("find its PostgreSQL: %w; run it on this machine and pass "+
			"its main process as --database-pid", err)
	}
	s.pid, s.databasePID = self.PID, database.PID
	shown := map[string]string{"process": fmt.Sprintf("%d (%s)", self.PID, self.Name),
		"database process": strconv.Itoa(database.PID), "database": config["server_version"],
		"accounts before the run": config["accounts"]}
	for _, name := range []string{"fsync", "synchronous_commit", "full_page_writes",
		"wal_sync_method", "commit_delay", "shared_buffers", "max_wal_size", "checkpoint_timeout",
		"autovacuum", "random_page_cost"} {
		shown[name], b.settings = config[name], append(b.settings, name+"="+config[name])
	}
	if n, _ := strconv.Atoi(config["accounts"]); n >= AccountsMin {
		b.r.Logf("warning: Nakama already has about %d accounts, and Throng starts empty; "+
			"use a new database for figures that you publish", n)
	}
	s.metric = b.r.Peer("Nakama", shown).Metric
	return nil
}

// probe checks the server key and both modules, and returns a description of the database.
func (s *server) probe(ctx context.Context) (config map[string]string, err error) {
	ctx, cancel := context.WithTimeout(ctx, replyTimeout)
	defer cancel()
	c, err := s.dial(ctx, 0)
	if err != nil {
		return nil, fmt.Errorf("%w; start it as --help describes, or correct --addr", err)
	}
	a := &account{name: s.run + "-probe"}
	if a.token, _, err = c.authenticate(a, true); hasStatus(err, http.StatusUnauthorized) {
		return nil, errors.New("it rejects the server key; pass its socket.server_key as --key")
	} else if err != nil {
		return nil, fmt.Errorf("log in: %w; --addr must be the HTTP API (usually port 7350), "+
			"not gRPC (7349) or the console (7351)", process.Outcome(ctx, err))
	}
	var body []byte
	for _, function := range []string{"bench_echo_lua", "bench_echo_js", "bench_database"} {
		if body, err = c.rpc(a, function, "{}"); hasStatus(err, http.StatusNotFound) {
			return nil, fmt.Errorf("function %s is missing; write the modules with "+
				"--write-modules DIR, and restart Nakama with --runtime.path DIR", function)
		} else if err != nil {
			return nil, err
		}
	}
	err = json.Unmarshal(body, &config)
	return config, err
}

func findNakama(addr string, pid int) (process.Info, error) {
	if pid != 0 {
		return process.Inspect(pid)
	}
	p, err := process.Listener(addr)
	if slices.Contains([]string{"docker-proxy", "dockerd", "rootlesskit", "rootlessport", "conmon",
		"pasta", "pasta.avx2", "kubectl", "ssh", "socat", "nginx", "haproxy", "envoy"}, p.Name) {
		err = fmt.Errorf("the port belongs to %s, which only forwards it", p.Name)
	}
	return p, err
}

// findDatabase returns PostgreSQL's main process. Unless pid names it, it is the parent of the
// backend process that serves one of Nakama's connections.
func findDatabase(backend string, pid int) (process.Info, error) {
	isPostgres := func(p process.Info) bool {
		return p.Name == "postgres" || p.Name == "postmaster"
	}
	children := process.Find(func(p process.Info) bool {
		return isPostgres(p) &&
			(pid != 0 && p.Parent == pid || pid == 0 && strconv.Itoa(p.InnerPID()) == backend)
	})
	if pid == 0 {
		if len(children) != 1 {
			return process.Info{}, fmt.Errorf("%d processes match its connection", len(children))
		}
		pid = children[0].Parent
	}
	p, err := process.Inspect(pid)
	if err == nil && (!isPostgres(p) || len(children) == 0) {
		err = fmt.Errorf("process %d (%s) is not PostgreSQL's main process", pid, p.Name)
	}
	return p, err
}

// usage is CPU time. The total includes the database.
type usage struct{ total, database time.Duration }

func (s *server) usage() (u usage, err error) {
	if s.databasePID != 0 {
		if u.database, err = process.CPUWithChildren(s.databasePID); err != nil {
			return u, err
		}
	}
	own, err := process.CPUOf(s.pid)
	u.total = own + u.database
	return u, err
}

// cost runs work, and returns the CPU time that the server used until it was idle again.
func (s *server) cost(ctx context.Context, work func() error) (usage, error) {
	before, err := s.usage()
	if err == nil {
		err = work()
	}
	if err != nil {
		return usage{}, err
	}
	after, err := s.settle(ctx)
	return usage{after.total - before.total, after.database - before.database}, err
}

// checkpoint saves the in-memory state of Throng on PostgreSQL. Other servers have no such work.
func (s *server) checkpoint(ctx context.Context) (usage, error) {
	if s.database == nil {
		return usage{}, nil
	}
	return s.cost(ctx, func() error { return s.throng.Checkpoint(ctx) })
}

// analyze updates the database's statistics. Without them, PostgreSQL plans for empty tables.
func (s *server) analyze(ctx context.Context) error {
	if s.database != nil {
		return s.database.Exec(ctx, "ANALYZE")
	}
	if s.name != Nakama {
		return nil
	}
	return s.each(ctx, 1, func(c *client, _ int) error {
		_, err := c.rpc(&s.accounts[0], "bench_analyze", "{}")
		return err
	})
}

// settle waits until the server has finished its background work, and returns its CPU time.
func (s *server) settle(ctx context.Context) (usage, error) {
	const (
		step     = 30 * time.Millisecond
		quiet    = step / 10
		stepsMax = 60
	)
	now, err := s.usage()
	for i := 0; i < stepsMax && err == nil; i++ {
		before := now
		process.Pause(ctx, step)
		if now, err = s.usage(); now.total-before.total < quiet {
			break
		}
	}
	return now, process.Outcome(ctx, err)
}

// active runs work that uses the server. It keeps track of the CPU time that the server uses at
// other times, which no measurement includes.
func (s *server) active(work func() error) error {
	before, err := s.usage()
	if err != nil {
		return err
	}
	if s.last != 0 {
		s.between += max(0, before.total-s.last)
	}
	if err := work(); err != nil {
		return err
	}
	after, err := s.usage()
	s.during, s.last = s.during+after.total-before.total, after.total
	return err
}
