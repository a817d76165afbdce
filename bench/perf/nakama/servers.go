package nakama

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/internal/lan"
	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

// server is one of the compared servers, with the data that it should hold.
type server struct {
	name     string
	inFlight int
	addrs    []string // one per node
	basic    string   // the Authorization header of logins
	run      string   // the run's ID
	metric   func(name string, value float64, unit string)

	pids        []int             // one per node
	databaseCPU process.Family    // its PID is 0 for the embedded store
	nodes       []*process.Throng // nil for Nakama
	database    *postgres.Server  // nil except for Throng on PostgreSQL

	accounts  []account
	seeded    []account              // as they were before the first workload
	signedUp  [AccountsMin][]account // by connection
	names     atomic.Int64           // see newName
	retries   atomic.Int64           // during setup
	turns     int
	performed int64        // operations of the current workload, including warm-up
	retried   float64      // Throng's count of database retries before the current workload
	failed    atomic.Int64 // requests of the current workload

	// CPU time at the end of the last turn, and in total during and between turns.
	last, during, between time.Duration
}

func (b *run) newServer(name, key string, addrs ...string) *server {
	s := &server{name: name, addrs: addrs, run: b.id, inFlight: b.InFlight,
		basic: "Basic " + base64.StdEncoding.EncodeToString([]byte(key+":"))}
	s.metric = func(metric string, v float64, unit string) { b.r.Metric(name+": "+metric, v, unit) }
	b.servers = append(b.servers, s)
	return s
}

// start starts or finds Nakama, and then starts the Throng servers.
func (b *run) start(ctx context.Context) error {
	dir, err := b.r.TempDir()
	if err == nil {
		err = WriteModules(dir)
	}
	if err == nil && slices.Contains(b.Servers, Nakama) {
		if err := b.launch(ctx, dir); err != nil {
			return fmt.Errorf("start Nakama: %w", err)
		} else if err := b.attach(ctx); err != nil {
			return fmt.Errorf("check Nakama at %s: %w", b.Addr, err)
		}
	}
	for _, name := range []string{Embedded, Postgres} {
		if err == nil && slices.Contains(b.Servers, name) {
			err = b.startThrong(ctx, name, dir)
		}
	}
	return err
}

// delay returns an address that reaches addr through a delaying proxy in this process, if needed.
func (b *run) delay(addr string, roundTrip time.Duration) string {
	if roundTrip == 0 {
		return addr
	}
	p, err := lan.NewProxies([]string{addr}, func(net.Addr) int { return lan.Clients })
	if b.r.Fail(err); err != nil {
		return ""
	}
	b.r.Cleanup(p.Close)
	p.Isolate(1, lan.Fault{Delay: roundTrip / 2}, true)
	return p.Addr(1)
}

// startDatabase starts a server's PostgreSQL, and measures the round trip at the URL it returns.
func (b *run) startDatabase(ctx context.Context, name string) (*postgres.Server, *url.URL, error) {
	db, err := b.r.StartPostgres(ctx, b.settings...)
	if err != nil {
		return nil, nil, fmt.Errorf("%w (or leave %s out of --servers)", err, name)
	}
	// Nakama reaches its database over TCP, which costs more than a Unix socket.
	if err := db.ListenTCP(ctx); err != nil {
		return nil, nil, err
	}
	u, _ := url.Parse(db.URL()) // the server has just accepted it
	u.Host = b.delay(u.Host, b.DatabaseDelay)
	conn, err := pgx.Connect(ctx, u.String())
	if err != nil {
		return nil, nil, err
	}
	defer conn.Close(ctx)
	var times []float64
	for begin := time.Now(); len(times) < 51 && err == nil; begin = time.Now() {
		err, times = conn.Ping(ctx), append(times, report.Millis(time.Since(begin)))
	}
	b.r.Metric(name+": database round trip", report.Median(times), "ms")
	return db, u, err
}

func (b *run) startThrong(ctx context.Context, name, modules string) error {
	s, own := b.newServer(name, player.APIKey), b.r.Config.Own
	own.Admin = true
	own.Args = append([]string{"--script-dir", modules, "--session-token-life", "24h"}, own.Args...)
	if name == Postgres {
		db, url, err := b.startDatabase(ctx, name)
		if err != nil {
			return err
		}
		s.database, s.databaseCPU.PID = db, db.PID()
		// A median would hide periodic checkpoints, so the run takes and counts them itself.
		own.Args = append(own.Args, "--checkpoint-interval", "24h")
		own.Env = append(slices.Clip(own.Env), "THRONG_DATABASE_URL="+url.String())
		if b.Nodes > 1 {
			return b.startCluster(ctx, s, own)
		}
	}
	host, err := own.Open(ctx)
	if err != nil {
		return err
	}
	b.r.OnEnd(host.End)
	host.Describe(&b.r.Env)
	s.addNode(host.Server)
	return nil
}

func (b *run) startCluster(ctx context.Context, s *server, own process.Own) error {
	places, err := process.Loopback(b.Nodes)
	if err != nil {
		return err
	}
	for i := range places {
		places[i].Advertise = b.delay(places[i].Peer, b.NodeDelay)
	}
	c, err := own.OpenClusterAt(ctx, places, runner.Shards(b.Nodes)...)
	if err != nil {
		return err
	}
	b.r.OnEnd(c.End)
	c.Describe(&b.r.Env)
	for _, n := range c.Nodes {
		s.addNode(n.Throng)
	}
	return c.AwaitBalanced(ctx, b.Nodes)
}

func (s *server) addNode(n *process.Throng) {
	s.nodes, s.addrs = append(s.nodes, n), append(s.addrs, n.Addr)
	s.pids = append(s.pids, n.Process().PID())
}

// databaseRetries returns how many transactions Throng has retried since it started.
func (b *run) databaseRetries(ctx context.Context, s *server) (sum float64) {
	for _, n := range s.nodes {
		metrics, err := n.Metrics(ctx)
		b.r.Fail(err)
		sum += metrics["throng_database_retries_total"]
	}
	return sum
}

// attach checks that Nakama is ready for the run, and finds its processes.
func (b *run) attach(ctx context.Context) error {
	s := b.newServer(Nakama, b.Key, b.Addr)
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
	s.pids, s.databaseCPU.PID = []int{self.PID}, database.PID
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
		return nil, fmt.Errorf("%w; pass its executable as --nakama, or correct --addr", err)
	}
	a := &account{name: s.run + "-probe"}
	if a.token, _, err = c.authenticate(a, true); hasStatus(err, http.StatusUnauthorized) {
		return nil, errors.New("it rejects the server key; pass its socket.server_key as --key")
	} else if err != nil {
		return nil, fmt.Errorf("log in: %w; --addr must be the HTTP API (usually port 7350), "+
			"not gRPC (7349) or the console (7351)", process.Outcome(ctx, err))
	}
	var body []byte
	for _, name := range []string{"echo_lua", "echo_js", "notify", "database"} {
		if body, err = c.rpc(a, "bench_"+name, "{}"); hasStatus(err, http.StatusNotFound) {
			return nil, fmt.Errorf("function bench_%s is missing; write the modules with "+
				"--write-modules DIR, and restart Nakama with --runtime.path DIR", name)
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
	if s.databaseCPU.PID != 0 {
		if u.database, err = s.databaseCPU.CPU(); err != nil {
			return u, err
		}
	}
	u.total = u.database
	for _, pid := range s.pids {
		own, failed := process.CPUOf(pid)
		u.total, err = u.total+own, errors.Join(err, failed)
	}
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
	return s.cost(ctx, func() error { return s.nodes[0].Checkpoint(ctx) })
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
		quiet    = step / 10 // for each node
		stepsMax = 60
	)
	now, err := s.usage()
	for i := 0; i < stepsMax && err == nil; i++ {
		before := now
		process.Pause(ctx, step)
		if now, err = s.usage(); now.total-before.total < quiet*time.Duration(len(s.pids)) {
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
