package nemesis

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/internal/lan"
	"github.com/thronggrid/throng/bench/internal/power"
	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

const (
	// deadAfter is how long a node may be silent before it is declared dead. Among the faults, only
	// wiping a node's data causes such a long silence.
	deadAfter = 12 * time.Second
	// sessionGrace is how long the session of a lost connection may be resumed.
	sessionGrace = 20 * time.Second
	diskBytes    = 512 << 20
	// snapshotLogBytes is small, so that a run takes snapshots and sends them to lagging replicas.
	snapshotLogBytes = 16 << 10
)

// world is the cluster, the network between its nodes, their disks, and their database.
type world struct {
	*runner.Runner
	nodes    int
	dir      string // holds the nodes' files
	rules    *lan.Rules
	proxies  *lan.Proxies     // nil with network namespaces
	disks    []*power.Disk    // one per node, or none if they cannot be mounted
	database *postgres.Server // nil if PostgreSQL is not installed
	spare    *postgres.Server // the second host in the nodes' database URL; usually stopped
	damage   *fileDamage      // nil unless the run damages files
	evidence string           // directory for logs and data of a failed run (--keep), or ""
}

func open(ctx context.Context, r *runner.Runner, o *Options) (w *world, err error) {
	w = &world{Runner: r, nodes: o.Nodes, evidence: o.Keep}
	if w.dir, err = r.TempDir(); err != nil {
		return nil, err
	}
	if o.Keep != "" {
		if err := os.MkdirAll(o.Keep, 0o700); err != nil {
			return w, fmt.Errorf("create the --keep directory: %w", err)
		}
	}
	server := r.Config.Program
	if o.Break != "" {
		r.Logf("building a server with the bug %s", o.Break)
		if server, err = build(ctx, w.dir, o.Break, r.Config.Shell); err != nil {
			return w, err
		}
	}
	places, err := w.setUpNetwork(ctx)
	if err != nil {
		return w, err
	}
	if err := w.mount(ctx, places); err != nil {
		return w, err
	}
	args := []string{
		"--dead-after", deadAfterWith(o.Break).String(), "--session-grace", sessionGrace.String(),
		"--snapshot-log-bytes", strconv.Itoa(snapshotLogBytes),
		// Boards and matches leave memory whenever a fault stalls them, and outbox receipts are
		// dropped every 12 seconds.
		"--swap-after", "400ms",
		"--chat-evict-after", evictAfter.String(),
		"--script-dir", filepath.Join(w.dir, "modules"),
		"--api-key", "defaultkey", // without it, only local clients can use Nakama's protocol
	}
	if err := os.CopyFS(w.dir, modules); err != nil {
		return w, err
	}
	r.Env.Versions["database"] = "none"
	// Start a database, unless the run tests a planted bug that does not need one.
	if slices.Contains([]string{"", broadcastsTwice, forgetsChannel, skipsChange}, o.Break) {
		more, err := w.startDatabase(ctx)
		if err != nil {
			return w, err
		}
		args = append(args, more...)
	}
	w.Cluster, err = process.NewCluster(ctx, process.ClusterOptions{
		Program: server, Dir: w.dir, Places: places, Logs: o.Keep, Args: args, Faults: true,
	})
	if err != nil {
		return w, err
	}
	r.Logf("starting %d nodes", o.Nodes)
	r.OnEnd(w.end)
	if err := w.Cluster.Start(ctx); err != nil {
		return w, err
	}
	r.UseCluster(w.Cluster)
	if len(w.disks) > 0 {
		r.Env.Versions["data directory"] = "ext4 on a loop device each, on " +
			process.FileSystem(w.dir)
	}
	return w, nil
}

// setUpNetwork uses network namespaces if they are available, and proxies otherwise.
func (w *world) setUpNetwork(ctx context.Context) ([]process.Place, error) {
	if err := lan.CheckSwitch(); err != nil {
		w.Logf("using proxies instead of network namespaces: %v", err)
		return w.setUpProxies()
	}
	s, err := lan.NewSwitch(ctx, w.nodes)
	if err != nil {
		return nil, err
	}
	w.Cleanup(s.Close)
	w.rules, w.Env.Versions["network"] = s.Rules, "network namespaces"
	return process.Namespaces(s, w.nodes), nil
}

func (w *world) setUpProxies() ([]process.Place, error) {
	places, err := process.Loopback(w.nodes)
	if err != nil {
		return nil, err
	}
	var targets []string
	for _, p := range places {
		targets = append(targets, p.Peer)
	}
	if w.proxies, err = lan.NewProxies(targets, w.nodeOf); err != nil {
		return nil, err
	}
	w.Cleanup(w.proxies.Close)
	w.rules, w.Env.Versions["network"] = w.proxies.Rules, "proxies on 127.0.0.1"
	for i := range places {
		places[i].Advertise = w.proxies.Addr(i + 1)
	}
	return places, nil
}

// nodeOf returns the node that owns a local socket address. It finds processes in /proc by their
// data directory, because the PID of a node that is still starting is not recorded yet.
func (w *world) nodeOf(addr net.Addr) int {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline") // fails only for a bad pattern
	var pids, nodes []int
	for _, file := range files {
		line, _ := os.ReadFile(file) // empty if the process has exited
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		_, rest, found := strings.Cut(string(line), w.dir)
		if err != nil || !found {
			continue
		}
		_, rest, _ = strings.Cut(rest, "/node-")
		number, _, _ := strings.Cut(rest, "\x00")
		if n, err := strconv.Atoi(number); err == nil && n >= 1 && n <= w.nodes {
			pids, nodes = append(pids, pid), append(nodes, n)
		}
	}
	if i, ok := lan.SocketOwner(addr, pids); ok {
		return nodes[i]
	}
	return lan.Clients
}

// mount gives each node its own disk. It does nothing if this process cannot mount disks.
func (w *world) mount(ctx context.Context, places []process.Place) error {
	if err := power.Check(); err != nil {
		w.Logf("skipping power cuts and full disks: %v", err)
		return nil
	}
	for i := range places {
		dir := filepath.Join(w.dir, fmt.Sprintf("disk-of-%d", i+1))
		if err := os.Mkdir(dir, 0o700); err != nil {
			return err
		}
		d, err := power.New(ctx, dir, diskBytes)
		if err != nil {
			return err
		}
		w.Cleanup(d.Close)
		w.disks = append(w.disks, d)
		places[i].Parent = d.Mount()
	}
	return nil
}

// ended describes the nodes that exited unexpectedly.
func (w *world) ended() (all []string) {
	for _, n := range w.Cluster.Nodes {
		if child := n.Process(); child.Exited() {
			all = append(all, fmt.Sprintf("node %d: %v", n.Number(), child.Ended()))
		}
	}
	return all
}

// end stops the cluster. If the run failed, it kills the nodes instead, and with --keep saves their
// diagnostics and data.
func (w *world) end(ctx context.Context, err *error) {
	failed := *err != nil || !w.OK
	if failed && w.evidence != "" && ctx.Err() == nil {
		*err = errors.Join(*err, w.saveDiagnostics(ctx))
		defer func() { *err = errors.Join(*err, w.saveData()) }()
	}
	if failed {
		w.Cluster.Kill()
	}
	w.Cluster.End(ctx, err)
}

//go:embed modules
var modules embed.FS

// evidencePaths are the diagnostic URL paths fetched from each node after a failed check.
var evidencePaths = []string{"/readyz", "/metrics", "/debug/pprof/goroutine?debug=2"}

func (w *world) saveDiagnostics(ctx context.Context) error {
	var errs []error
	for _, n := range w.Cluster.Nodes {
		for _, path := range evidencePaths {
			said, err := n.Get(ctx, path)
			if len(said) == 0 && err != nil {
				said = []byte(err.Error() + "\n")
			}
			name, _, _ := strings.Cut(filepath.Base(path), "?")
			file := filepath.Join(w.evidence, fmt.Sprintf("node-%d.%s", n.Number(), name))
			errs = append(errs, os.WriteFile(file, said, 0o600))
		}
	}
	return errors.Join(errs...)
}

// saveData copies the stopped nodes' data directories to the --keep directory.
func (w *world) saveData() error {
	var errs []error
	for _, n := range w.Cluster.Nodes {
		to := filepath.Join(w.evidence, fmt.Sprintf("node-%d", n.Number()))
		errs = append(errs, os.RemoveAll(to), // remove any copy from an earlier run
			os.CopyFS(to, os.DirFS(n.Dir())))
	}
	return errors.Join(errs...)
}
