package playing

import (
	"cmp"
	"context"
	_ "embed" // for the Lua modules
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

//go:embed arena.lua
var module string

//go:embed field.lua
var sdkModule string

// nakamaSettings replaces the defaults that would limit Nakama before its CPU time does.
// bench/README.md gives the reasons.
var nakamaSettings = map[string]string{
	"matchmaker.interval_sec":        "1",
	"match.label_update_interval_ms": "100",
	"match.input_queue_size":         "512",
	"match.call_queue_size":          "512",
	"socket.outgoing_queue_size":     "1024",
	"tracker.event_queue_size":       "16384",
	"session.token_expiry_sec":       "3600",
}

// start starts a new database, and the server on it.
func (t *trial) start(ctx context.Context, o *Options) error {
	t.Logf("%s: starting", t.name)
	path, err := t.TempFile("arena.lua", module)
	if err != nil {
		return err
	}
	modules := filepath.Dir(path)
	// Nakama's pool has up to 100 connections.
	db, err := t.StartPostgres(ctx, "max_connections="+strconv.Itoa(max(128, 32*o.Nodes)))
	if err != nil {
		return err
	}
	err = db.ListenTCP(ctx)
	if err != nil {
		return err
	}
	t.databaseCPU.PID = db.PID()
	t.database, err = pgx.Connect(ctx, db.URL())
	if err != nil {
		return err
	}
	t.Defer(func() { t.database.Close(ctx) })
	start := t.startThrong
	if t.nodes == 0 {
		start = t.startNakama
	}
	err = start(ctx, o, db.URL(), modules)
	if err != nil {
		return err
	}
	return t.createBoard(ctx)
}

func (t *trial) startNakama(ctx context.Context, o *Options, database, modules string) error {
	var args []string
	for name, value := range nakamaSettings {
		args = append(args, "--"+name, value)
	}
	parsed, err := url.Parse(database)
	if err != nil {
		return err
	}
	p, addr, err := t.StartNakama(ctx, o.Nakama, parsed, modules, args...)
	if err != nil {
		return err
	}
	t.processes = []*process.Process{p}
	own := *o
	own.Binary = false
	t.crowd = newCrowd(&own, []string{addr})
	t.peer = t.Peer(t.name, nakamaSettings)
	return nil
}

func (t *trial) startThrong(ctx context.Context, o *Options, database, modules string) (err error) {
	if o.Binary {
		err = os.WriteFile(filepath.Join(modules, sdkMatch+".lua"), []byte(sdkModule), 0o600)
		if err != nil {
			return err
		}
	}
	t.Config.Program = cmp.Or(o.Server, t.Config.Program)
	t.Config.Limits = true
	t.Config.Admin = true
	t.Config.Args = append([]string{"--script-dir", modules}, t.Config.Args...)
	t.Config.Env = append(slices.Clip(t.Config.Env), "THRONG_DATABASE_URL="+database)
	if t.nodes == 1 {
		err = t.Start(ctx)
	} else {
		err = t.startCluster(ctx)
	}
	// The nodes' data is temporary, so the run need not wait for a clean shutdown.
	for _, s := range t.Servers {
		t.Defer(s.Kill)
	}
	t.processes = t.Processes()
	t.crowd = newCrowd(o, t.Addrs())
	return err
}

// startCluster starts one shard for each node. Players can follow their match, unless the server is
// too old for that.
func (t *trial) startCluster(ctx context.Context) error {
	places, err := process.Loopback(t.nodes)
	if err != nil {
		return err
	}
	hasURLs, err := process.HasFlag(ctx, t.Config.Program, "--public-url")
	if err != nil {
		return err
	}
	if hasURLs {
		process.AddPublicURLs(places)
	}
	err = t.StartClusterAt(ctx, places, runner.Shards(t.nodes)...)
	if err != nil {
		return err
	}
	return t.Cluster.AwaitBalanced(ctx, t.nodes)
}

// The database's counters. CPU time is in seconds.
const (
	databaseCPU  = "database CPU"
	transactions = "database write transactions"
	databaseLog  = "database log bytes"
)

// readUsage ends the run if a process has exited, or does not answer for a minute.
func (t *trial) readUsage(ctx context.Context) population.Usage {
	u, err := population.ReadUsage(t.processes, nil)
	if err != nil {
		t.Fail(fmt.Errorf("the server has exited: %w", err))
	}
	if t.database != nil {
		t.readDatabase(ctx, u)
	}
	t.Fail(u.AddMetrics(ctx, t.Servers))
	return u
}

func (t *trial) readDatabase(ctx context.Context, u population.Usage) {
	cpu, err := t.databaseCPU.CPU()
	t.Fail(err)
	u.Counters[databaseCPU] = cpu.Seconds()
	// Only transactions that write get an ID. PostgreSQL's statistics would lag by seconds.
	var nextID, logBytes float64
	row := t.database.QueryRow(ctx, "SELECT txid_snapshot_xmax(txid_current_snapshot())::float8, "+
		"(pg_current_wal_insert_lsn() - '0/0')::float8")
	t.Fail(row.Scan(&nextID, &logBytes))
	u.Counters[transactions] = nextID
	u.Counters[databaseLog] = logBytes
}
