package scale

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// NodeCommand is the subcommand of throng bench that runs a node with in-memory connections.
const NodeCommand = "scale-node"

const (
	// NodesMax limits the nodes that the benchmark starts.
	NodesMax = 64
	// socketsMax limits a process's sockets, even if its open file limit allows more.
	socketsMax = 200_000
	// atOnce limits a machine's concurrent joins while the population grows.
	atOnce = 256
	// meetTimeout limits the wait for the slowest load machine.
	meetTimeout = 15 * time.Minute
)

// processesFor returns how many nodes, or load processes, are needed to hold the players'
// sockets. It leaves a margin, because players pick their nodes at random.
func (o *Options) processesFor(players int) int {
	if o.InMemory {
		return 1
	}
	return 1 + players*o.connections()*103/100/min(o.Sockets, socketsMax)
}

// NodesNeeded returns the smallest number of local nodes that can serve the run.
func (o *Options) NodesNeeded() int {
	if o.Kill {
		return max(3, o.processesFor(o.Sessions)+1)
	}
	return o.processesFor(o.Sessions)
}

// startNodes starts the servers, or connects to the running ones.
func (b *bench) startNodes(ctx context.Context) error {
	b.Config.Limits = true
	if b.InMemory {
		b.Config.Serve = []string{"bench", NodeCommand}
	}
	nodes := max(b.Nodes, b.NodesNeeded())
	if nodes == 1 || b.Config.Addr != "" {
		b.Config.Admin = true
		return b.Start(ctx)
	}
	db, err := b.StartPostgres(ctx, "max_connections="+strconv.Itoa(32*nodes))
	if err != nil {
		return fmt.Errorf("%d nodes need a database: %w", nodes, err)
	}
	err = b.StartCluster(ctx, nodes, append(runner.Shards(nodes), "--database-url", db.URL())...)
	if err != nil {
		return err
	}
	return b.Cluster.AwaitBalanced(ctx, nodes)
}

// startPlayers creates the leaderboards and starts the load processes.
func (b *bench) startPlayers(ctx context.Context) error {
	target := Target{b.Addrs(), b.InMemory, b.Config.TLS, b.Config.TLSCAFile}
	dialers, err := target.dialers(ctx)
	if err != nil {
		return err
	}
	b.dial = dialers[0]
	for i := range boards {
		if _, err := b.backend(ctx, "board.create", `{"board":%q}`, b.board(i)); err != nil {
			return err
		}
	}
	probe := player.Device{Dial: b.dial}
	defer probe.Close()
	if err := probe.Login(ctx, b.APIKey, b.Name+"-probe", true); err != nil {
		return fmt.Errorf("log a player in with --api-key, the server's api_key: %w", err)
	}
	n := b.processesFor(b.local(b.Sessions))
	for i := range n {
		p, err := startLoad(ctx, b.Runner, assignment{Game: b.Game, Target: target,
			First: b.Machine - 1 + i*b.Machines, Stride: n * b.Machines, AtOnce: 1 + atOnce/n,
			Doomed: len(target.Addrs) - 1})
		if err != nil {
			return err
		}
		b.fleet = append(b.fleet, p)
	}
	b.Metric("nodes", float64(len(target.Addrs)), "")
	b.Metric("load processes", float64(n), "")
	return nil
}

// local returns this machine's share of the players.
func (b *bench) local(players int) int { return share(players, b.Machine-1, b.Machines) }

// backend calls an operation with the server key, and returns the JSON reply.
func (b *bench) backend(ctx context.Context, op, format string, args ...any) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, population.RequestTimeout)
	defer cancel()
	d := player.Device{Dial: b.dial}
	defer d.Close()
	reply, err := d.CallAs(ctx, "Bearer "+b.Server.Key, "POST /v2/op/"+op,
		fmt.Sprintf(format, args...))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", op, err)
	}
	return reply, nil
}

type boardInfo struct{ Records json.Number }

// meet is a barrier: it waits until all load machines have reached the same point in the run. Each
// machine adds a record to a leaderboard, so they need no connections to one another.
func (b *bench) meet(ctx context.Context) error {
	if b.Machines == 1 {
		return nil
	}
	ctx, cancel := context.WithTimeoutCause(ctx, meetTimeout,
		fmt.Errorf("waited %v for the other load machines; are they running?", meetTimeout))
	defer cancel()
	b.meetings++
	board := fmt.Sprintf("%s-machines-%d", b.Name, b.meetings)
	_, err := b.backend(ctx, "board.create", `{"board":%q}`, board)
	if err == nil {
		err = b.arrive(ctx, board)
	}
	for arrived := 0; err == nil && arrived < b.Machines; process.Pause(ctx, pollEvery) {
		var info boardInfo
		info, err = process.Decode[boardInfo](b.backend(ctx, "board.info", `{"board":%q}`, board))
		if n, _ := strconv.Atoi(info.Records.String()); n > arrived {
			arrived = n
			b.Logf("%d of %d load machines are ready; each needs its own --machine",
				arrived, b.Machines)
		}
	}
	return process.Outcome(ctx, err)
}

// arrive adds this machine's record to the leaderboard of a meeting.
func (b *bench) arrive(ctx context.Context, board string) error {
	reply, err := process.Decode[struct{ Changed bool }](b.backend(ctx, "board.submit",
		`{"board":%q,"owner":"%s","score":1}`, board, b.user(b.Machine)))
	if err == nil && !reply.Changed {
		err = fmt.Errorf("--machine %d has already run with --name %s: "+
			"give each machine its own number, and each run a new name", b.Machine, b.Name)
	}
	return err
}
