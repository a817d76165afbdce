// Package serve implements "throng serve" and "throng config". It runs a node.Node and handles
// process-wide concerns: signals, stdout, the PID file and Go runtime settings.
package serve

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/logging"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/golang"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/shard/cluster"
)

const serveHelp = `Run a node and serve clients until SIGINT or SIGTERM.

The node stores its data in the data directory, which only one process can use
at a time. Writes are on disk before they are acknowledged, so after a crash or
power failure the same command recovers them all.`

// serveNotes follows the common flags, so that they are on the first screen of the help.
const serveNotes = `Once the node is ready, it prints its addresses to stdout, with port 0 replaced
by the chosen port:

  ready client=127.0.0.1:7400 http=127.0.0.1:7401

Ports: The client port serves Nakama's REST API and realtime socket, and
Throng's binary protocol over TCP or WebSocket. If other machines can reach it,
Nakama's API is off until you set --api-key. Web pages of any origin may
connect, unless --websocket-origins restricts them. The HTTP port serves health
checks (/livez, /readyz) and /metrics. Its other routes require the admin token.

Configuration: Each setting can also come from a file or the environment; see
'throng config'. SIGHUP reloads the configuration, applies the keys that can
change at runtime, and logs the changes.

Development: With --watch, the node reloads the modules in script_dir whenever
you save a file. A broken edit prints its error and leaves the previous version
running. A Go module is built as by 'throng build', and the server restarts with
each build that compiles. --watch also makes ./throng.yaml the default
configuration file, and prints a link that logs in to the web console.

Secrets: The first start generates these files. Protect them like passwords.

  <data-dir>/server.key   authenticates your backend
  <data-dir>/admin.token  authenticates operators
  <data-dir>/token.keys   signs player tokens

To listen on a non-loopback address, you must provide the secret files yourself;
'throng keys DIR' generates them. Players log in with an id chosen by the game
or with a token. To accept JWTs from your own account service, set
--jwt-key-file.

Key and certificate files are reloaded when they change, and on SIGHUP. A key
file may hold two keys: the first is used and both are accepted.
To rotate them without rejecting a request, see
` + manual.Main + `docs/operate/secrets.md

Logs: Logs go to stderr. Once a minute the node logs the number of dropped
pushes, slow or rejected clients and rate-limited requests, if there were any.

Stopping: SIGINT, SIGTERM or closing the terminal starts a clean shutdown, which
finishes the work in progress and takes at most --shutdown-timeout. A second
signal exits immediately. <data-dir>/throng.pid holds the process id; a killed
node leaves it behind until the next start. If a disk write fails, the node
exits with code 74 and acknowledges nothing more. Check the disk before
restarting it.`

const serveExample = `  throng serve
  throng serve --watch
  throng serve --data-dir /var/lib/throng --config /etc/throng.yaml
  throng serve --client-addr :7400 $(throng keys ./keys)
  throng serve --client-addr 127.0.0.1:0 --http-addr 127.0.0.1:0
  throng serve --jwt-key-file studio.pem --jwt-algorithms ES256 --jwt-audience game
  throng serve --log-level debug --log-format text`

// New returns the serve command. The argument is nil unless the program has a game's Go module.
func New(init golang.InitModule) *cobra.Command { return newServe(init, nil) }

// WithTransport returns a serve command whose clients connect through t; see node.Options.
func WithTransport(t netio.Transport) *cobra.Command { return newServe(nil, t) }

func newServe(init golang.InitModule, t netio.Transport) *cobra.Command {
	var flags *config.Flags
	var restore restoreFlags
	var watch, link, closed bool
	var faults string
	cmd := &cobra.Command{
		Use:     "serve",
		Short:   "Run a node",
		Long:    serveHelp,
		Example: serveExample,
		Args:    cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !cmd.Flags().Changed("console-link") {
				link = watch
			}
			o := node.Options{Version: cmd.Root().Version, Transport: t, Closed: closed}
			if faults != "" {
				o.Faults = node.WatchFaults(cmd.Context(), faults)
			}
			if init != nil {
				o.Go = golang.New(init)
				defer o.Go.Close()
			}
			return run(cmd, flags, restore, watch, link, o)
		},
	}
	cmd.Annotations = map[string]string{cli.LogsWarnings: ""}
	flags = config.AddFlags(cmd.Flags())
	cmd.Flags().BoolVar(&watch, "watch", false,
		"reload the modules when their files change, and read ./throng.yaml by default")
	cmd.Flags().BoolVar(&link, "console-link", false,
		"print a link that logs in to the console as admin; for development only, and on by "+
			"default with --watch")
	cmd.Flags().BoolVar(&restore.on, "restore", false,
		"restore a lost cluster from the last checkpoint in database_url")
	cmd.Flags().IntVar(&restore.nodes, "restore-nodes", 1,
		"with --restore or after 'throng restore', wait for this `number` of nodes, which each "+
			"load only their share")
	cmd.Flags().BoolVar(&closed, "closed", false,
		"close the game to players on all nodes, until 'throng admin maintenance open'")
	cmd.Flags().StringVar(&faults, "test-faults", "", "`file` with faults to inject, for tests")
	cmd.Flag("test-faults").Hidden = true
	cli.GroupFlags(cmd, serveFlagGroups()...)
	return cmd
}

// serveFlagGroups puts the flags that most people need before the configuration's sections.
func serveFlagGroups() []cli.FlagGroup {
	common := cli.FlagGroup{Heading: "Common flags", After: serveNotes, Flags: []string{
		"config", "watch", "data-dir", "script-dir", "client-addr", "http-addr", "api-key",
		"database-url", "bootstrap", "join", "peer-addr", "log-level"}}
	restore := cli.FlagGroup{Heading: "Restoring and maintenance",
		Flags: []string{"restore", "restore-nodes", "closed"}}
	// A terminal shows only the end of the help.
	last := cli.FlagGroup{Heading: "Development", Flags: []string{"console-link"},
		After: "The flags that most people need are at the top, under \"Common flags\"."}
	groups := append([]cli.FlagGroup{common}, cli.ConfigFlagGroups()...)
	return append(groups, restore, last)
}

func run(
	cmd *cobra.Command, flags *config.Flags, restore restoreFlags, watch, link bool,
	o node.Options,
) error {
	stdout, stderr := queueOutput(cmd)
	abortOnPanic()
	ctx, hangups, stop := watchSignals(cmd.Context())
	defer stop()
	sources := flags.Sources(os.Environ())
	if watch {
		sources = sources.OrProject(".")
	}
	load := func() (*config.Config, error) { return loadToServe(cmd.Context(), sources) }
	c, err := load()
	if err != nil {
		return err
	}
	if watch && o.Go == nil {
		if dir, err := findGoModule(c); err != nil {
			return err
		} else if dir != "" {
			r := &rebuilder{stdout: stdout,
				Dir: dir, Version: o.Version, Log: stderr}
			return r.run(ctx)
		} else if c.Scripts.Dir == "" {
			return exit.Usagef(
				"--watch needs modules: set --script-dir, or run 'throng init' first")
		}
	}
	var w *watcher
	if watch && c.Scripts.Dir != "" {
		w = newWatcher(c, stdout, stderr)
	}
	logConfig := c.Logs
	if watch && logConfig.Format == "auto" {
		logConfig.Format = logging.Readable
	}
	logs := node.NewLogs(stderr, &logConfig)
	defer logs.Close()
	slog.SetDefault(logs.Logger) // for libraries that use the default logger
	for _, text := range cli.FlagWarnings(cmd) {
		logs.Warn("check the command line", "warning", text)
	}
	if c.Scripts.Dir == "" && sources.IgnoresProject() {
		logs.Warn("./throng.yaml is not read, so no modules run: add --config throng.yaml")
	}
	if err := restore.run(ctx, c, logs.Logger, stderr); err != nil {
		return err
	}
	o.RestoreNodes = restore.nodes
	o.Logs, o.Cores, o.CheckConfig = logs, raiseProcs(), configCheck(sources)
	o.Fatal = func(err error) {
		exit.DiskFailure(logs.Logger, err, func() { stderr.Flush(logging.ExitTimeout) })
	}
	tuneGC(ctx, c.Scripts.Dir != "" || o.Go != nil)
	r := &reloader{load: load, now: c, log: logs.Logger}
	for ctx.Err() == nil {
		o.Config = r.now
		err := serveOnce(ctx, &o, stdout, hangups, r, w, link)
		if mistake, ok := errors.AsType[node.ModulesError](err); ok && w != nil &&
			len(w.files) > 0 {
			w.awaitFix(ctx, mistake)
		} else if !node.NeedsRestart(err) {
			return asUsage(err)
		}
	}
	return nil
}

// serveOnce starts a node, runs it until ctx is done or the node fails, and stops it. The
// watcher may be nil.
func serveOnce(
	ctx context.Context, o *node.Options, stdout io.Writer, hangups <-chan os.Signal, r *reloader,
	w *watcher, consoleLink bool,
) error {
	datadir.RemoveStalePID(o.Config.Node.DataDir)
	n, err := node.Start(ctx, *o)
	if err != nil {
		if errors.Is(err, ctx.Err()) { // a signal interrupted the start
			return nil
		}
		return err
	}
	o.Closed = false // a restart within this process must not close the game again
	defer datadir.WritePID(o.Logs.Logger, o.Config.Node.DataDir)()
	ready := "ready client=" + n.ClientAddr()
	if addr := n.HTTPAddr(); addr != "" {
		ready += " http=" + addr
	}
	if addr := n.GRPCAddr(); addr != "" {
		ready += " grpc=" + addr
	}
	fmt.Fprintln(stdout, ready)
	if consoleLink {
		printConsoleLink(ctx, stdout, n, o)
	}

	r.apply, r.poll = n.Reload, n.PollFiles
	reloading, stopReloading := context.WithCancel(ctx)
	var reloads sync.WaitGroup
	reloads.Go(func() { r.run(reloading, hangups) })
	defer reloads.Wait()
	if w != nil {
		// Do not wait for the watcher at exit, because a reload in progress cannot be cancelled.
		go w.run(reloading, n)
	}
	select {
	case <-ctx.Done():
		o.Logs.Info("stopping")
	case <-n.Done():
		err = n.Err()
		o.Logs.Error("stopping", "reason", err)
	}
	if errors.Is(err, cluster.ErrSetBack) { // "admin repair-time" waits at the same address
		o.Addrs = node.Addrs{Client: n.ClientAddr(), GRPC: n.GRPCAddr(), HTTP: n.HTTPAddr()}
	}
	stopReloading()
	stopped := make(chan error, 1)
	go func() { stopped <- n.Stop(context.WithoutCancel(ctx)) }()
	select {
	case stopErr := <-stopped:
		return errors.Join(err, stopErr)
	case <-time.After(o.Config.Node.ShutdownTimeout): // for example because the disk hangs
		return errors.New("the node did not stop within shutdown_timeout; acknowledged writes " +
			"are safe")
	}
}
