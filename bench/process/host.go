package process

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/netio/client"
)

// Own configures a server that the benchmark starts itself. The zero value is ready to use.
type Own struct {
	Program string    // defaults to the running executable
	Dir     string    // parent of temporary directories; defaults to os.TempDir
	Heap    bool      // trace the server's GC, so that LiveHeap can report its heap size
	TLS     bool      // serve clients over TLS
	Args    []string  // extra arguments for the server, or for each node
	Log     io.Writer // optional; receives the server's log unless Heap is set
	Limits  bool      // keep the server's default rate limits
	Admin   bool      // open a single server's admin port
	Serve   []string  // the subcommand that runs a single server; defaults to serve
	Env     []string  // extra environment variables for the server, or for each node
}

// Selection chooses between a server that the benchmark starts and an external server. An external
// server cannot be killed, and its CPU time and memory cannot be measured.
type Selection struct {
	Own
	Addr          string // an external server's address, or "" to start one
	ServerKeyFile string // the external server's key
	TLSCAFile     string // enables TLS to the external server, trusting only these CAs
}

// Check validates the combination of flags for an external server.
func (s *Selection) Check() error {
	switch {
	case s.Addr != "" && s.ServerKeyFile == "":
		return errors.New("--addr needs --server-key-file, the file with that server's key")
	case s.Addr == "" && s.ServerKeyFile != "":
		return errors.New("--server-key-file needs --addr, the address of a running server")
	case s.Addr == "" && s.speaksTLS():
		return errors.New("--tls and --tls-ca-file need --addr, the address of a running server")
	}
	return nil
}

func (s *Selection) speaksTLS() bool { return s.TLS || s.TLSCAFile != "" }

// TLSConfig returns the client TLS configuration for an external server, or nil for no TLS.
func (s *Selection) TLSConfig() (*tls.Config, error) {
	if !s.speaksTLS() {
		return nil, nil
	}
	if s.TLSCAFile == "" {
		return new(tls.Config), nil
	}
	return trusting(s.TLSCAFile)
}

// Host is a benchmark's single server and its temporary directory.
type Host struct {
	Server  *Throng
	scratch *Scratch // nil for an external server
}

// Open starts the server. The caller must End it.
func (o *Own) Open(ctx context.Context) (*Host, error) {
	scratch, err := NewScratch(o.Dir)
	if err != nil {
		return nil, err
	}
	h := &Host{scratch: scratch}
	if h.Server, err = o.start(ctx, h); err != nil {
		return nil, errors.Join(Outcome(ctx, err), scratch.Close())
	}
	return h, nil
}

func (o *Own) start(ctx context.Context, h *Host) (*Throng, error) {
	dir, err := h.scratch.Dir("data")
	if err != nil {
		return nil, err
	}
	options := ThrongOptions{Program: o.Program, Dir: dir, Heap: o.Heap, Args: o.Args, Log: o.Log,
		Limits: o.Limits, Serve: o.Serve, Env: o.Env}
	if o.Admin {
		places, err := Loopback(1)
		if err != nil {
			return nil, err
		}
		options.HTTP = places[0].HTTP
	}
	if !o.TLS {
		return StartThrong(ctx, options)
	}
	cert, key := h.Certificate()
	if err := makeKeys(ctx, o.Program, filepath.Dir(cert), "--tls", "127.0.0.1"); err != nil {
		return nil, err
	}
	options.Args = slices.Concat(o.Args, []string{"--tls-cert-file", cert, "--tls-key-file", key})
	t, err := StartThrong(ctx, options)
	if err != nil {
		return nil, err
	}
	t.TLS, err = trusting(cert)
	return t, err
}

// Certificate returns the paths of the server's certificate and key, if it was started with TLS.
func (h *Host) Certificate() (cert, key string) {
	dir := filepath.Join(h.scratch.Path, keysDir)
	return filepath.Join(dir, "tls.pem"), filepath.Join(dir, "tls.key")
}

// Open starts a server, or checks that the external server accepts the server key. The caller must
// call End on the result.
func (s *Selection) Open(ctx context.Context) (*Host, error) {
	if s.Addr == "" {
		return s.Own.Open(ctx)
	}
	t, err := Running(s.Addr, s.ServerKeyFile)
	if err != nil {
		return nil, err
	}
	if t.TLS, err = s.TLSConfig(); err != nil {
		return nil, err
	}
	c, err := t.Dial(ctx, client.Options{})
	if err != nil {
		with := "without --tls"
		if s.TLSCAFile != "" {
			with = "with --tls-ca-file " + s.TLSCAFile
		} else if s.TLS {
			with = "with --tls, without --tls-ca-file"
		}
		return nil, Outcome(ctx, fmt.Errorf("check the server at --addr %s (--server-key-file "+
			"%s, %s): %w", s.Addr, s.ServerKeyFile, with, err))
	}
	c.Close()
	return &Host{Server: t}, nil
}

// Describe records the server's version and file system in e.
func (h *Host) Describe(e *report.Env) {
	if h.scratch == nil {
		e.Versions["throng"] = "running at " + h.Server.Addr
		return
	}
	e.Versions["throng"] = h.Server.Version()
	e.Versions["data directory"] = FileSystem(h.scratch.Path)
}

// End stops a server that Open started and removes its directory. It adds any failure to *err.
func (h *Host) End(ctx context.Context, err *error) {
	*err = Outcome(ctx, errors.Join(*err, h.Server.Stop(ctx)))
	if h.scratch != nil {
		*err = errors.Join(*err, h.scratch.Close())
	}
}

// Outcome returns err while ctx is active. Once ctx has ended, it returns the context's cause,
// because other errors are then only side effects.
func Outcome(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// NodesMax is how many nodes a bench may start.
const NodesMax = 9

// OpenCluster starts a cluster on 127.0.0.1 in a temporary directory, and waits until it is ready.
// Each node gets args followed by o.Args. The caller must call End on the cluster.
func (o *Own) OpenCluster(ctx context.Context, nodes int, args ...string) (*Cluster, error) {
	places, err := Loopback(nodes)
	if err != nil {
		return nil, err
	}
	return o.OpenClusterAt(ctx, places, args...)
}

// OpenClusterAt is like OpenCluster, but starts the nodes at the given addresses.
func (o *Own) OpenClusterAt(
	ctx context.Context, places []Place, args ...string,
) (*Cluster, error) {
	scratch, err := NewScratch(o.Dir)
	if err != nil {
		return nil, err
	}
	c, err := StartCluster(ctx, ClusterOptions{
		Program: o.Program, Dir: scratch.Path, Places: places, Args: slices.Concat(args, o.Args),
		Limits: o.Limits, Env: o.Env,
	})
	if err != nil {
		return nil, errors.Join(Outcome(ctx, err), scratch.Close())
	}
	c.scratch = scratch
	return c, nil
}

// Describe records the nodes' version and file system in e.
func (c *Cluster) Describe(e *report.Env) {
	e.Versions["throng"] = c.Nodes[0].Version()
	e.Versions["data directory"] = FileSystem(c.options.Dir)
}

// End stops all nodes and removes the cluster's temporary directory, if there is one. It adds any
// failure to *err.
func (c *Cluster) End(ctx context.Context, err *error) {
	if *err != nil {
		c.Kill() // the run has failed, so skip the graceful shutdown
	}
	*err = Outcome(ctx, errors.Join(*err, c.Stop(ctx)))
	c.Kill()
	if c.scratch != nil {
		*err = errors.Join(*err, c.scratch.Close())
	}
}
