// Package cluster implements "throng cluster", which runs a local cluster for development.
package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/database"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/network"
	"github.com/thronggrid/throng/grid/manual"
)

const clusterHelp = `Run a cluster on this machine, for development and experiments.

Each node is a separate process. If you kill one, the others keep serving, no
acknowledged write is lost, and the node restarts after a few seconds. The
command prints the nodes' addresses and some commands to try.

Node 1 uses the default ports: 7400 for clients, 7401 for HTTP and 7402 for
peers. Node 2 uses 7410 to 7412, and so on. Data, logs and shared keys are
stored under --dir. Ctrl-C stops all nodes. Run the command again to resume with
the same data, or with a larger --nodes to add nodes.

Profiles, wallets, storage objects and chat history need a database. If
PostgreSQL is installed, the command starts a private instance under --dir,
without a TCP port. Use --database-url or THRONG_DATABASE_URL for another
database, or --no-database to disable these features.

To run a game from 'throng init', add --config throng.yaml. All nodes read that
file, but this command chooses their addresses, public URLs, data directories
and keys.

Throng's SDKs move to the node of their match, as in production. The nodes
listen only on 127.0.0.1, so a player on another device, who comes through a
tunnel or proxy, does not move.

Do not use this in production, because all nodes share one machine.
To set up a production cluster, see
` + manual.Main + `docs/operate/production.md`

const clusterExample = `  throng cluster
  throng cluster --config throng.yaml
  throng cluster --nodes 5 --revive 1m
  throng cluster --dir /tmp/cluster --port 9000`

const clusterNodesMax = 9

// clusterOptions are the flags of the command.
type clusterOptions struct {
	nodes, port    int
	dir, scriptDir string
	configFile     string
	certFile       string // the nodes' tls_cert_file
	revive         time.Duration
	database       database.Flag
	noDatabase     bool
	ownDatabase    bool // whether "throng cluster" started the database itself
}

// New returns the cluster command.
func New() *cobra.Command {
	var o clusterOptions
	cmd := &cobra.Command{
		Use: "cluster", Short: "Run several nodes on this machine", Long: clusterHelp,
		Example: clusterExample, Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.readConfig(cmd.ErrOrStderr()); err != nil {
				return err
			}
			if err := o.check(); err != nil {
				return err
			}
			ctx, stop := cli.UntilSignal(cmd.Context())
			defer stop()
			return runCluster(ctx, cmd.OutOrStdout(), cmd.ErrOrStderr(), &o)
		},
	}
	flags := cmd.Flags()
	flags.IntVar(&o.nodes, "nodes", 3, "`number` of nodes")
	flags.IntVar(&o.port, "port", 7400,
		"client `port` of the first node; the other ports are derived from it")
	flags.StringVar(&o.dir, "dir", "data/cluster", "`directory` for the nodes' data, logs and keys")
	flags.DurationVar(&o.revive, "revive", 5*time.Second,
		"`time` to wait before restarting a node that exited")
	flags.StringVar(&o.scriptDir, "script-dir", "",
		"`directory` of Lua, TypeScript and JavaScript modules to run")
	flags.StringVar(&o.configFile, "config", "", "YAML configuration `file` for all nodes")
	o.database.Add(cmd)
	flags.BoolVar(&o.noDatabase, "no-database", false, "run without a database")
	return cmd
}

// readConfig reads the settings that the nodes will get from their file and the environment. The
// file in --config also has the defaults of --script-dir and --database-url.
func (o *clusterOptions) readConfig(stderr io.Writer) error {
	// That file usually describes a real node, whose webhook and backups must not get test data.
	if os.Getenv(config.FileVariable) != "" && o.configFile == "" {
		fmt.Fprintln(stderr, config.FileVariable+" is not read: name that file with --config")
	}
	if err := os.Unsetenv(config.FileVariable); err != nil {
		return err
	}
	sources := new(config.Flags).Sources(os.Environ())
	sources.File = o.configFile
	if o.configFile == "" && sources.IgnoresProject() {
		fmt.Fprintln(stderr, "./throng.yaml is not read: to use it, add --config throng.yaml")
	}
	c, err := config.Load(sources)
	if err != nil {
		return exit.AsUsage(err)
	}
	o.certFile = c.Clients.TLSCertFile
	if c.Cluster.PublicURL != "" {
		fmt.Fprintln(stderr, "public_url is not used, because each node needs its own")
	}
	if o.configFile == "" {
		return nil
	}
	if o.noDatabase && c.Node.DatabaseURL != "" {
		return exit.Usagef("--no-database: the configuration sets database_url")
	}
	o.scriptDir = cmp.Or(o.scriptDir, c.Scripts.Dir)
	o.database.URL = cmp.Or(o.database.URL, c.Node.DatabaseURL)
	return nil
}

func (o *clusterOptions) check() error {
	if o.nodes < 1 || o.nodes > clusterNodesMax {
		return exit.Usagef("--nodes %d: want 1 to %d", o.nodes, clusterNodesMax)
	}
	if most := 1<<16 - o.nodes*process.PortsApart; o.port < 1 || o.port > most {
		return exit.Usagef("--port %d: want 1 to %d", o.port, most)
	}
	if o.dir == "" {
		return exit.Usagef("--dir is empty: name a directory")
	}
	if o.revive <= 0 {
		return exit.Usagef("--revive %v: want a duration, such as 5s", o.revive)
	}
	if o.noDatabase && o.database.URL != "" {
		return exit.Usagef("--database-url and --no-database cannot be used together")
	}
	return nil
}

// checkData rejects a --nodes value below the size of the existing cluster. Otherwise the started
// nodes would wait for the missing ones, or run with less redundancy than the user expects.
func (o *clusterOptions) checkData(dir string) error {
	has := 0
	for number := 1; number <= clusterNodesMax; number++ {
		switch _, err := os.Stat(process.NodeDir(dir, number)); {
		case err == nil:
			has = number
		case !errors.Is(err, fs.ErrNotExist):
			return fmt.Errorf("list the existing nodes: %w", err)
		}
	}
	if o.nodes < has {
		return exit.Usagef("--nodes %d: the cluster in %s has %d: start all of them, "+
			"or name another --dir", o.nodes, dir, has)
	}
	return nil
}

// runCluster starts the nodes, prints their addresses, and supervises them until ctx is done.
func runCluster(ctx context.Context, stdout, stderr io.Writer, o *clusterOptions) (err error) {
	dir, err := filepath.Abs(o.dir)
	if err != nil {
		return fmt.Errorf("find the directory of the cluster: %w", err)
	}
	if err := o.checkData(dir); err != nil {
		return err
	}
	places, err := o.places(stderr)
	if err != nil {
		return err
	}
	for _, p := range places {
		for _, addr := range []string{p.Client, p.HTTP, p.Peer} {
			if err := network.TryListen(addr); err != nil {
				return fmt.Errorf("%w; choose another --port, or stop the process that uses it",
					err)
			}
		}
	}
	options := process.ClusterOptions{Dir: dir, Places: places, Logs: dir, Limits: true}
	// The nodes cannot share a configured gRPC port. Each still serves gRPC on its client port.
	options.Args = []string{"--grpc-addr="}
	if places[0].PublicURL == "" {
		options.Args = append(options.Args, "--public-url=") // overrides a configured one
	}
	if o.scriptDir != "" {
		options.Args = append(options.Args, "--script-dir", o.scriptDir)
	}
	if o.configFile != "" {
		options.Args = append(options.Args, "--config", o.configFile)
	}
	c, err := process.NewCluster(ctx, options)
	if err != nil {
		return process.Outcome(ctx, err)
	}
	stopDatabase, err := o.openDatabase(ctx, stdout, stderr, dir)
	defer stopDatabase()
	if err != nil {
		return process.Outcome(ctx, err)
	}
	defer c.Kill()
	fmt.Fprintf(stderr, "starting %d nodes\n", o.nodes)
	if err := c.Start(ctx); err != nil {
		if ctx.Err() != nil { // interrupted during startup
			return c.Stop(context.WithoutCancel(ctx))
		}
		return err
	}
	for _, n := range c.Nodes {
		if err := o.writePID(n); err != nil {
			return err
		}
	}
	fmt.Fprintf(stderr, "console %s\n", c.Nodes[0].ConsoleLink(ctx))
	fmt.Fprint(stdout, clusterText(c, o))
	var wg sync.WaitGroup
	for _, n := range c.Nodes {
		wg.Go(func() { o.supervise(ctx, stdout, n) })
	}
	wg.Wait()
	fmt.Fprintln(stderr, "stopping")
	return c.Stop(context.WithoutCancel(ctx))
}
