package process

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"

	"github.com/thronggrid/throng/bench/report"
)

// NodesMax is how many nodes a bench may start.
const NodesMax = 9

// CheckNodes refuses a number of nodes that a bench does not start, which needs some at least.
func CheckNodes(n, least int) error {
	if n < least || n > NodesMax {
		return fmt.Errorf("--nodes %d: want %d to %d", n, least, NodesMax)
	}
	return nil
}

// OpenCluster starts a cluster of some nodes on 127.0.0.1, in a temporary directory, each
// with more arguments if there are any. It returns once all are ready. End it.
func (o *Own) OpenCluster(ctx context.Context, nodes int, args ...string) (*Cluster, error) {
	places, err := Loopback(nodes)
	if err != nil {
		return nil, err
	}
	return o.OpenClusterAt(ctx, places, args...)
}

// OpenNodes starts a server, or finds the one that runs, or starts a cluster of more nodes, with as
// many shards. It notes in the environment what they are. The cluster is nil if there is one
// server; end ends a run whose error is *err, as Host.End and Cluster.End do.
func (s *Selection) OpenNodes(
	ctx context.Context, nodes int, log io.Writer, e *report.Env,
) (servers []*Throng, c *Cluster, end func(ctx context.Context, err *error), err error) {
	if nodes == 1 {
		h, err := s.Open(ctx)
		if err != nil {
			return nil, nil, nil, err
		}
		h.Describe(e)
		return []*Throng{h.Server}, nil, h.End, nil
	}
	fmt.Fprintf(log, "starting %d nodes\n", nodes)
	c, err = s.OpenCluster(ctx, nodes, "--shards", strconv.Itoa(nodes))
	if err != nil {
		return nil, nil, nil, err
	}
	c.Describe(e)
	for _, n := range c.Nodes {
		servers = append(servers, n.Throng)
	}
	return servers, c, c.End, nil
}

// Processes returns those of some servers: nil for one that is not the benchmark's own.
func Processes(servers []*Throng) (all []*Process) {
	for _, s := range servers {
		all = append(all, s.Process())
	}
	return all
}

// OpenClusterAt is OpenCluster for nodes in certain places.
func (o *Own) OpenClusterAt(
	ctx context.Context, places []Place, args ...string,
) (*Cluster, error) {
	scratch, err := NewScratch(o.Dir)
	if err != nil {
		return nil, err
	}
	c, err := StartCluster(ctx, ClusterOptions{
		Program: o.Program, Dir: scratch.Path, Places: places, Args: args,
	})
	if err != nil {
		return nil, errors.Join(Outcome(ctx, err), scratch.Close())
	}
	c.scratch = scratch
	return c, nil
}

// Describe notes in the environment what the nodes are and where their data lies.
func (c *Cluster) Describe(e *report.Env) {
	e.Versions["throng"] = c.Nodes[0].Version()
	e.Versions["data directory"] = FileSystem(c.options.Dir)
}

// End ends a run whose error is *err: it stops all nodes, removes the directory that
// OpenCluster made, and adds to the error what fails in that.
func (c *Cluster) End(ctx context.Context, err *error) {
	if *err != nil {
		c.Kill() // nobody asks how they would have ended
	}
	*err = Outcome(ctx, errors.Join(*err, c.Stop(ctx)))
	c.Kill()
	if c.scratch != nil {
		*err = errors.Join(*err, c.scratch.Close())
	}
}
