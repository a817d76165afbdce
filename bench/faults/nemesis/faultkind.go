package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/internal/lan"
	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/bench/process"
)

// faultKind is one kind of fault: how it is injected into a node, for how long, and how it ends.
type faultKind struct {
	name        string
	least, most time.Duration // minimum and maximum duration of the fault
	// alone is set if no other fault may run at the same time, because this fault destroys a
	// replica or affects several nodes.
	alone bool
	// order is set if the fault is an admin command. Such a fault takes no node down, so it can be
	// combined with another fault in a cluster of any size.
	order bool
	// database marks a fault of the database rather than of a node.
	database bool
	// files marks a fault that damages the files of some replicas.
	files bool
	// everywhere marks a fault of all nodes. It lasts until writes have succeeded despite it.
	everywhere bool
	// check, if set, must fail in the cluster's status. The fault lasts until it does, and until
	// the other nodes serve.
	check      string
	begin, end faultFunc
}

type faultFunc func(ctx context.Context, w *world, n *process.Node) error

const (
	slowDelay, slowJitter = 40 * time.Millisecond, 80 * time.Millisecond
	loss                  = 0.1
)

const (
	// wiped is the fault that permanently destroys a node's replicas.
	wiped = "wiped"
	// cutOff is the fault that partitions a node from its peers. A leader on that node cannot learn
	// that it has been replaced.
	cutOff   = "cut off from its peers"
	diskFull = "on a full disk"
)

func (w *world) faultKinds() []faultKind {
	const brief, long = time.Second, 4 * time.Second
	cut := lan.Fault{Cut: true}
	peers := func(n int, f lan.Fault) { w.rules.Isolate(n, f, false) }
	everyone := func(n int, f lan.Fault) { w.rules.Isolate(n, f, true) }
	all := []faultKind{
		{name: "killed", least: brief, most: 2 * brief, begin: kill, end: start},
		// The pause is longer than a leader's lease, the time for which it may serve reads without
		// hearing from its followers. By the time a paused leader resumes, it has been replaced and
		// must not answer requests.
		{name: "paused", least: 3 * time.Second, most: 8 * time.Second, begin: pause, end: resume},
		linkFault(cutOff, 2*brief, long, peers, cut),
		linkFault("deaf to its peers", 2*brief, long, w.rules.BlockInbound, cut),
		linkFault("mute to its peers", 2*brief, long, w.rules.BlockOutbound, cut),
		linkFault("on slow lines", brief, long, peers,
			lan.Fault{Delay: slowDelay, Jitter: slowJitter}),
		linkFault("on lossy lines", brief, long, peers, lan.Fault{Loss: loss}),
		{name: wiped, least: brief, most: 2 * brief, alone: true, begin: wipe, end: start},
		{name: "restarted, then all others", alone: true, begin: roll, end: nothing},
		oldDisk(),
	}
	if w.proxies == nil {
		all = append(all, linkFault("cut off from all", 2*brief, long, everyone, cut))
	} else {
		all = append(all, faultKind{name: "connections reset", begin: reset, end: nothing})
	}
	if w.nodes >= 5 {
		all = append(all, faultKind{name: "killed with the next", least: brief, most: 2 * brief,
			alone: true, begin: killTwo, end: startTwo})
	}
	if len(w.disks) > 0 {
		all = append(all, faultKind{name: "power cut", least: brief, most: 2 * brief,
			begin: cutPower, end: start},
			faultKind{name: diskFull, least: brief, most: 3 * brief,
				begin: fill, end: free})
	}
	return slices.Concat(all, w.databaseKinds(), w.adminKinds(), w.partialKinds(),
		everywhereKinds(), w.damageKinds())
}

func linkFault(
	name string, least, most time.Duration, set func(node int, f lan.Fault), f lan.Fault,
) faultKind {
	turn := func(f lan.Fault) faultFunc {
		return func(_ context.Context, _ *world, n *process.Node) error {
			set(n.Number(), f)
			return nil
		}
	}
	return faultKind{name: name, least: least, most: most, begin: turn(f), end: turn(lan.Fault{})}
}

func nothing(context.Context, *world, *process.Node) error { return nil }

func kill(_ context.Context, _ *world, n *process.Node) error {
	n.Kill()
	return nil
}

// failure means that a node did not start, serve or stop. It is reported as a failed check.
type failure struct{ error }

func fails(n *process.Node, err error) error {
	if err != nil {
		return failure{fmt.Errorf("node %d: %w", n.Number(), err)}
	}
	return nil
}

func start(ctx context.Context, _ *world, n *process.Node) error {
	return fails(n, n.Start(ctx))
}

func pause(_ context.Context, _ *world, n *process.Node) error  { return n.Process().Pause() }
func resume(_ context.Context, _ *world, n *process.Node) error { return n.Process().Continue() }

func wipe(_ context.Context, _ *world, n *process.Node) error {
	n.Kill()
	return n.Wipe()
}

// roll performs a rolling restart of all nodes, beginning with the given node.
func roll(ctx context.Context, w *world, first *process.Node) error {
	at := first.Number() - 1
	for _, n := range slices.Concat(w.Cluster.Nodes[at:], w.Cluster.Nodes[:at]) {
		if err := n.Stop(ctx); err != nil {
			return fails(n, err)
		}
		if err := n.Rejoin(ctx); err != nil {
			return fails(n, err)
		}
	}
	return nil
}

func (w *world) other(n *process.Node) *process.Node {
	return w.Cluster.Nodes[n.Number()%len(w.Cluster.Nodes)]
}

func killTwo(_ context.Context, w *world, n *process.Node) error {
	n.Kill()
	w.other(n).Kill()
	return nil
}

// startTwo starts a node and the next one concurrently. Starting only one of them may leave a shard
// without a quorum.
func startTwo(ctx context.Context, w *world, n *process.Node) error {
	ended := make(chan error, 1)
	go func() { ended <- start(ctx, w, w.other(n)) }()
	return errors.Join(start(ctx, w, n), <-ended)
}

func reset(_ context.Context, w *world, n *process.Node) error {
	w.proxies.Reset(n.Number())
	return nil
}

func cutPower(ctx context.Context, w *world, n *process.Node) error {
	_, err := w.disks[n.Number()-1].Cut(ctx, n.Kill)
	return err
}

func fill(ctx context.Context, w *world, n *process.Node) error {
	return w.disks[n.Number()-1].Fill(ctx)
}

func free(_ context.Context, w *world, n *process.Node) error {
	return w.disks[n.Number()-1].Free()
}

const (
	databaseKilled    = "without their database"
	databaseRestarted = "disconnected from their database"
)

// startDatabase starts PostgreSQL, if installed, and returns the server arguments that use it.
func (w *world) startDatabase(ctx context.Context) (args []string, err error) {
	// Faults kill only the PostgreSQL process, never the machine, so fsync is unnecessary.
	w.database, err = w.StartPostgres(ctx, "fsync=off")
	if errors.Is(err, postgres.ErrMissing) {
		w.Logf("skipping storage objects and database faults: %v", err)
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	w.Env.Versions["database"] = "PostgreSQL"
	spare, url := w.database.Spare()
	w.spare = spare
	w.Defer(spare.Stop)
	// Keeping little chat history in memory forces reads from the archive.
	return []string{"--database-url", url, "--chat-tail-bytes", "4KiB"}, nil
}

// databaseKinds returns the database faults: an outage, a restart that cuts all connections, and a
// returning primary.
func (w *world) databaseKinds() []faultKind {
	if w.database == nil {
		return nil
	}
	return []faultKind{
		{name: databaseKilled, least: time.Second, most: 8 * time.Second, database: true,
			begin: func(context.Context, *world, *process.Node) error {
				w.database.Kill()
				return nil
			},
			end: func(ctx context.Context, _ *world, _ *process.Node) error {
				return w.database.Start(ctx)
			}},
		{name: databaseRestarted, database: true,
			begin: func(ctx context.Context, _ *world, _ *process.Node) error {
				w.database.Stop()
				return w.database.Start(ctx)
			}, end: nothing},
		returningPrimary(),
	}
}
