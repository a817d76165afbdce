package process

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/internal/lan"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

const keyFile = "server.key"

// Throng is a handle for a Throng server. The server is either started by the benchmark, or
// external (see Running).
type Throng struct {
	Addr string      // where clients connect; kept over restarts
	TLS  *tls.Config // the clients' TLS configuration, or nil
	Key  string      // the server key, which lets a client act for any user
	Took time.Duration

	options ThrongOptions
	child   *Process
	heap    heapTrace
}

// ThrongOptions configures a server.
type ThrongOptions struct {
	Program string // defaults to the running executable
	Dir     string // the data directory
	Heap    bool   // trace the server's GC, so that LiveHeap can report its heap size

	Client    string         // client address; defaults to a free port on 127.0.0.1
	HTTP      string         // admin address; "" disables it
	KeyFile   string         // defaults to the server key in the data directory
	Serve     []string       // the subcommand that runs the server; defaults to serve
	Args      []string       // more arguments for the server
	Env       []string       // more environment variables, unless Heap is set
	Namespace *lan.Namespace // nil for this process's network
	Log       io.Writer      // optional; receives the server's log unless Heap is set
	// Limits keeps the server's default rate limits. They are normally turned off, because a
	// benchmark's few busy players would exceed them.
	Limits bool
	// StartWait is how long the server may take to start. It defaults to ReadyWait.
	StartWait time.Duration
}

// StartThrong starts a server and returns once it serves.
func StartThrong(ctx context.Context, o ThrongOptions) (*Throng, error) {
	t, err := newThrong(o)
	if err != nil {
		return nil, err
	}
	if err := t.Start(ctx); err != nil {
		return nil, err
	}
	return t, nil
}

func newThrong(o ThrongOptions) (t *Throng, err error) {
	t = &Throng{Addr: cmp.Or(o.Client, "127.0.0.1:0"), options: o}
	t.options.Program, err = programOr(o.Program)
	return t, err
}

// Running returns a handle for an external server.
func Running(addr, serverKeyFile string) (*Throng, error) {
	key, err := os.ReadFile(serverKeyFile)
	if err != nil {
		return nil, fmt.Errorf("read the server key: %w", err)
	}
	return &Throng{Addr: addr, Key: firstKey(key)}, nil
}

// Dial connects a client. It logs in as a backend unless o has a credential.
func (t *Throng) Dial(ctx context.Context, o client.Options) (*client.Client, error) {
	o.Agent, o.TLS = "throng-bench", t.TLS
	o.Patience = client.RetryFor // keep retrying, because a killed server is restarted
	if o.Credential == (client.Credential{}) {
		o.Credential = client.ServerKey(t.Key)
	}
	c, err := client.Dial(ctx, t.Addr, o)
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	return c, nil
}

// CreateBoards creates descending leaderboards that keep each owner's latest score.
func (t *Throng) CreateBoards(ctx context.Context, names ...string) error {
	return t.CreateBoardsWith(ctx, leaderboard.Set, names...)
}

// Records returns how many records a board has.
func (t *Throng) Records(ctx context.Context, board string) (int, error) {
	c, err := t.Dial(ctx, client.Options{})
	if err != nil {
		return 0, err
	}
	defer c.Close()
	info, err := c.BoardInfo(ctx, leaderboard.InfoRequest{Board: board})
	if err != nil {
		return 0, fmt.Errorf("read the size of board %s: %w", board, err)
	}
	return info.Records, nil
}

// Owned reports whether the benchmark started the server, and so can kill and measure it.
func (t *Throng) Owned() bool { return t.options.Program != "" }

// Program returns the server's executable, or "" for an external server.
func (t *Throng) Program() string { return t.options.Program }

// Process returns the server's process, or nil if it is stopped or external.
func (t *Throng) Process() *Process { return t.child }

// Start starts or restarts the server on the same data directory and port. It waits until the
// server is serving, and sets Took to the startup time.
func (t *Throng) Start(ctx context.Context) error {
	if !t.Owned() {
		return errors.New("the server at " + t.Addr +
			" was not started by this benchmark; omit --addr")
	}
	begin := time.Now()
	child, addr, err := StartServer(ctx, t.command())
	if err != nil {
		return err
	}
	t.Addr, t.Took, t.child = addr, time.Since(begin), child
	key, err := os.ReadFile(t.KeyFile())
	if err != nil {
		t.Kill()
		return fmt.Errorf("read the server key: %w", err)
	}
	t.Key = firstKey(key)
	return nil
}

func (t *Throng) command() Command {
	c := Command{
		Name: t.options.Program,
		Args: []string{"serve", "--data-dir", t.options.Dir, "--client-addr", t.Addr,
			"--http-addr", t.options.HTTP}, // always set: the default port may be in use
		Stderr: t.options.Log, Namespace: t.options.Namespace, StartWait: t.options.StartWait,
	}
	if t.options.Serve != nil {
		c.Args = slices.Concat(t.options.Serve, c.Args[1:])
	}
	if !t.options.Limits {
		c.Args = append(c.Args,
			"--session-requests-per-second", "0", "--user-requests-per-second", "0")
	}
	c.Args, c.Env = append(c.Args, t.options.Args...), t.options.Env
	if t.options.Heap {
		c.Env, c.Stderr = []string{"GODEBUG=gctrace=1"}, t.heap.writer()
	}
	return c
}

// StartBriefly starts the server and kills it after d. It fails if the server exits earlier.
func (t *Throng) StartBriefly(ctx context.Context, d time.Duration) error {
	child, err := Start(t.command())
	if err != nil {
		return err
	}
	defer child.Kill()
	if Poll(ctx, d, time.Millisecond, child.Exited) {
		return fmt.Errorf("start the server: %w", child.Ended())
	}
	return ctx.Err()
}

// LiveHeap returns the server's live heap in bytes after the last GC, with a precision of 1 MiB. It
// returns false before the first GC.
func (t *Throng) LiveHeap() (int64, bool) { return t.heap.live() }

// KeyFile returns the path of the server key, for a server that the benchmark started.
func (t *Throng) KeyFile() string {
	return cmp.Or(t.options.KeyFile, filepath.Join(t.options.Dir, keyFile))
}

// Dir returns the data directory, or "" for an external server.
func (t *Throng) Dir() string { return t.options.Dir }

// Kill sends SIGKILL to the server. It does nothing if the server is stopped or external.
func (t *Throng) Kill() {
	if t.child != nil {
		t.child.Kill()
		t.child = nil
	}
}

// Stop ends the server with SIGTERM.
func (t *Throng) Stop(ctx context.Context) error {
	if t.child == nil {
		return nil
	}
	child := t.child
	t.child = nil
	return child.Stop(ctx)
}

// Version returns the output of "throng version" for the server's executable.
func (t *Throng) Version() string {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	out, err := output(ctx, t.options.Program, "version")
	if err != nil {
		return "unknown"
	}
	return strings.Join(strings.Fields(string(out)), " ")
}

// CreateBoardsWith creates descending leaderboards with the given operator.
func (t *Throng) CreateBoardsWith(
	ctx context.Context, operator leaderboard.Operator, names ...string,
) error {
	c, err := t.Dial(ctx, client.Options{})
	if err != nil {
		return err
	}
	defer c.Close()
	for _, name := range names {
		_, err := c.CreateBoard(ctx, leaderboard.CreateRequest{Board: name, Operator: operator})
		if err != nil {
			return fmt.Errorf("create board %s: %w", name, err)
		}
	}
	return nil
}
