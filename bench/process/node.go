package process

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Number returns the node's position in Cluster.Nodes, from 1. The position may differ from the
// node ID.
func (n *Node) Number() int { return n.number }

func (n *Node) hasData() bool {
	_, err := os.Stat(n.options.Dir)
	return err == nil
}

// LogTail returns the last LogTailBytes of the node's log, or the start of its first crash report.
// It needs ClusterOptions.Logs.
func (n *Node) LogTail() string {
	text, err := os.ReadFile(string(n.logFile()))
	if err != nil {
		return err.Error()
	}
	var end tail
	_, _ = end.Write(text) // never fails
	return end.String()
}

func (n *Node) logFile() logFile {
	return logFile(NodeDir(n.cluster.options.Logs, n.number) + ".log")
}

// Use sets the executable for the node's next start, for example to upgrade it.
func (n *Node) Use(program string) { n.options.Program = program }

// Start starts or restarts the node and waits until it serves. Node 1 bootstraps the cluster on its
// first start. In all other cases, the node joins the existing cluster.
func (n *Node) Start(ctx context.Context) error {
	if err := n.prepare(); err != nil {
		return err
	}
	err := n.Throng.Start(ctx)
	if err == nil {
		n.founder = false
	}
	return err
}

// prepare creates the data directory and sets the arguments for the next start.
func (n *Node) prepare() error {
	if err := os.MkdirAll(n.options.Dir, 0o700); err != nil {
		return fmt.Errorf("create a node's data directory: %w", err)
	}
	args := append([]string{"--peer-addr", n.Place.Peer}, n.cluster.secrets...)
	if n.Place.PublicURL != "" {
		args = append(args, "--public-url", n.Place.PublicURL)
	}
	if n.Place.Advertise != "" {
		args = append(args, "--advertise-peer-addr", n.Place.Advertise)
	}
	if n.Place.Zone != "" {
		args = append(args, "--zone", n.Place.Zone)
	}
	if n.cluster.options.Faults {
		args = append(args, "--test-faults", n.faultsFile())
	}
	if n.founder {
		args = append(append(args, "--bootstrap=true"), n.cluster.options.Found...)
	} else {
		args = append(args, "--join", strings.Join(n.peers(), ","))
	}
	n.options.Args = append(args, n.cluster.options.Args...)
	return nil
}

func (n *Node) peers() []string {
	var all []string
	for _, other := range n.cluster.Nodes {
		if other != n {
			all = append(all, cmp.Or(other.Place.Advertise, other.Place.Peer))
		}
	}
	return all
}

// Wipe removes a stopped node's data. When started again, the server joins the cluster as a new
// node.
func (n *Node) Wipe() error {
	if err := os.RemoveAll(n.options.Dir); err != nil {
		return fmt.Errorf("wipe a node: %w", err)
	}
	return nil
}

// Ready waits until the node reports ready. It fails if the node exits or ctx ends.
func (n *Node) Ready(ctx context.Context) error {
	if n.child == nil {
		return errors.New("the node is not running")
	}
	return n.child.AwaitReady(ctx, readyPause, func(ctx context.Context) error {
		if body, err := n.Get(ctx, "/readyz?once"); err != nil {
			return fmt.Errorf("the node was not ready in time: %s%w", body, err)
		}
		return nil
	})
}

// Admin runs a throng admin command against this node and returns its output.
func (n *Node) Admin(ctx context.Context, args ...string) ([]byte, error) {
	return n.command(ctx, "admin", args)
}

// Script runs a throng script command, such as reload, against this node and returns its output.
func (n *Node) Script(ctx context.Context, args ...string) ([]byte, error) {
	return n.command(ctx, "script", args)
}

func (n *Node) command(ctx context.Context, group string, args []string) ([]byte, error) {
	args = append(append([]string{group}, args...),
		"--http-addr", n.Place.HTTP, "--admin-token-file", n.cluster.secret(adminFile))
	return output(ctx, n.cluster.options.Program, args...)
}

// Rejoin starts a stopped or killed node and waits until the whole cluster is ready.
func (n *Node) Rejoin(ctx context.Context) error {
	if err := n.Start(ctx); err != nil {
		return fmt.Errorf("restart node %d: %w", n.number, err)
	}
	return n.cluster.Ready(ctx)
}

func (n *Node) faultsFile() string {
	return filepath.Join(n.cluster.options.Dir, fmt.Sprint("faults-", n.number))
}

// SetFaults sets the error of the node's clock, and a delay for each sync of its disk.
func (n *Node) SetFaults(clockError, syncDelay time.Duration) error {
	return os.WriteFile(n.faultsFile(),
		fmt.Appendln(nil, clockError.Microseconds(), syncDelay.Microseconds()), 0o600)
}
