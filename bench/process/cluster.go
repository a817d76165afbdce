package process

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/internal/lan"
	"github.com/thronggrid/throng/netio/client"
)

// Place holds a node's addresses, and the zone, network and directory in which the node runs.
type Place struct {
	Client    string // host:port, as are the other addresses
	HTTP      string
	Peer      string
	Advertise string         // the address that peers dial; defaults to Peer
	PublicURL string         // the node's --public-url; optional
	Zone      string         // the node's --zone; optional
	Namespace *lan.Namespace // nil for this process's network
	// Parent is where the node's data directory is created. It defaults to ClusterOptions.Dir.
	Parent string
}

// ClusterOptions configures a Cluster.
type ClusterOptions struct {
	Program string // defaults to the running executable
	Dir     string // holds secrets and data directories; existing ones are reused
	Places  []Place
	Args    []string // more arguments for each node
	Env     []string // more environment variables for each node
	Found   []string // extra arguments for the start that bootstraps the cluster
	Logs    string   // optional existing directory for node logs
	Limits  bool     // keep the server's default rate limits
	Faults  bool     // enables Node.SetFaults
	// StartWait is how long a node may take to start. It defaults to ReadyWait.
	StartWait time.Duration
}

// Cluster is a set of Throng processes. Different nodes may be killed and started concurrently.
type Cluster struct {
	Nodes []*Node // Nodes[0] is node 1
	Key   string  // the shared server key

	options ClusterOptions
	scratch *Scratch // nil if the caller owns the directory
	secrets []string // flags that name the secret files
}

// Node is one process of a cluster.
type Node struct {
	*Throng
	Place Place

	cluster *Cluster
	number  int // position in Cluster.Nodes, from 1
	founder bool
}

// NodeDir returns a node's data directory within its cluster's directory.
func NodeDir(dir string, number int) string {
	return filepath.Join(dir, fmt.Sprintf("node-%d", number))
}

// NewCluster prepares a cluster without starting its nodes.
func NewCluster(ctx context.Context, o ClusterOptions) (*Cluster, error) {
	c := &Cluster{options: o}
	if err := c.makeSecrets(ctx); err != nil {
		return nil, err
	}
	for _, place := range o.Places {
		_, err := c.Add(place)
		if err != nil {
			return nil, err
		}
	}
	// If any other node has data, the cluster already exists. Node 1 must then join that cluster
	// instead of bootstrapping a new one, even if its own data is gone.
	c.Nodes[0].founder = !slices.ContainsFunc(c.Nodes[1:], (*Node).hasData)
	return c, nil
}

// Add appends a node to c.Nodes without starting it. No other method may run meanwhile.
func (c *Cluster) Add(place Place) (n *Node, err error) {
	o := &c.options
	n = &Node{Place: place, cluster: c, number: len(c.Nodes) + 1}
	var log io.Writer
	if o.Logs != "" {
		log = n.logFile()
	}
	n.Throng, err = newThrong(ThrongOptions{
		Program: o.Program, Dir: NodeDir(cmp.Or(place.Parent, o.Dir), n.number),
		Client: place.Client, HTTP: place.HTTP, Namespace: place.Namespace,
		KeyFile: c.secret(keyFile), Log: log, Limits: o.Limits, Env: o.Env, StartWait: o.StartWait,
	})
	if err != nil {
		return nil, err
	}
	c.Nodes = append(c.Nodes, n)
	return n, nil
}

// StartCluster starts a cluster and waits until it is ready. The caller must End it.
func StartCluster(ctx context.Context, o ClusterOptions) (*Cluster, error) {
	c, err := NewCluster(ctx, o)
	if err != nil {
		return nil, err
	}
	if err := c.Start(ctx); err != nil {
		c.Kill()
		return nil, err
	}
	return c, nil
}

// Start starts all nodes and waits until they are ready. With three or more nodes, it also waits
// until the cluster can survive the loss of one. After an error some nodes may still be running.
func (c *Cluster) Start(ctx context.Context) error {
	var known, fresh []*Node
	for _, n := range c.Nodes {
		if n.hasData() {
			known = append(known, n)
		} else {
			fresh = append(fresh, n)
		}
	}
	// Nodes that already have data start concurrently, because none serves until a majority is up.
	if err := c.each(known, func(n *Node) error { return n.Start(ctx) }); err != nil {
		return err
	}
	// New nodes start one by one, so that they get their IDs in this order.
	for _, n := range fresh {
		if err := n.Start(ctx); err != nil {
			return fmt.Errorf("node %d: %w", n.number, err)
		}
	}
	c.Key = c.Nodes[0].Key
	if err := c.Ready(ctx); err != nil || len(c.Nodes) < 3 { // too few nodes to tolerate a failure
		return err
	}
	return Retry(ctx, ReadyWait, readyPause, c.Replicated)
}

// StartTogether starts all nodes concurrently and waits until they are ready. Use it if the first
// node does not become ready without the others.
func (c *Cluster) StartTogether(ctx context.Context) error {
	err := c.each(c.Nodes, func(n *Node) error { return n.Start(ctx) })
	c.Key = c.Nodes[0].Key
	return err
}

func (c *Cluster) each(nodes []*Node, do func(*Node) error) error {
	errs := make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, n := range nodes {
		wg.Go(func() {
			if err := do(n); err != nil {
				errs[i] = fmt.Errorf("node %d: %w", n.number, err)
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

const (
	keysDir    = "keys"
	tokensFile = "token.keys"
	adminFile  = "admin.token"
	secretFile = "cluster.secret"
)

func (c *Cluster) secret(file string) string { return filepath.Join(c.options.Dir, keysDir, file) }

func (c *Cluster) makeSecrets(ctx context.Context) error {
	err := makeKeys(ctx, c.options.Program, filepath.Join(c.options.Dir, keysDir))
	if err != nil {
		return err
	}
	c.secrets = []string{
		"--server-key-file", c.secret(keyFile), "--token-keys-file", c.secret(tokensFile),
		"--admin-token-file", c.secret(adminFile), "--cluster-secret-file", c.secret(secretFile),
	}
	return nil
}

// KeyFile returns the path of the server key.
func (c *Cluster) KeyFile() string { return c.secret(keyFile) }

// Addrs returns the client address of every node.
func (c *Cluster) Addrs() []string {
	var all []string
	for _, n := range c.Nodes {
		all = append(all, n.Addr)
	}
	return all
}

// Dial connects a client to the node with the given index, modulo the number of nodes. The client
// fails over to the other nodes. It logs in as a backend unless o has a credential.
func (c *Cluster) Dial(
	ctx context.Context, prefers int, o client.Options,
) (*client.Client, error) {
	addrs := c.Addrs()
	o.First = addrs[prefers%len(addrs)]
	all := Throng{Addr: strings.Join(addrs, ","), Key: c.Key}
	return all.Dial(ctx, o)
}

const readyPause = 50 * time.Millisecond

// Ready waits up to ReadyWait for all nodes to report ready.
func (c *Cluster) Ready(ctx context.Context) error {
	return c.each(c.Nodes, func(n *Node) error { return n.Ready(ctx) })
}

// Kill ends all nodes with SIGKILL.
func (c *Cluster) Kill() {
	for _, n := range c.Nodes {
		n.Kill()
	}
}

// Stop ends all nodes with SIGTERM, at the same time.
func (c *Cluster) Stop(ctx context.Context) error {
	return c.each(c.Nodes, func(n *Node) error { return n.Stop(ctx) })
}
