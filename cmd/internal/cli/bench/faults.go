package bench

import (
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/faults/crash"
	"github.com/thronggrid/throng/bench/faults/events"
	"github.com/thronggrid/throng/bench/faults/failover"
	"github.com/thronggrid/throng/bench/faults/nemesis"
	"github.com/thronggrid/throng/bench/faults/reshard"
	"github.com/thronggrid/throng/bench/faults/resume"
	"github.com/thronggrid/throng/bench/faults/rolling"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/grid/manual"
)

// quorumNodes is the smallest cluster that survives the loss of a node.
const quorumNodes = 3

const crashHelp = `Repeatedly kill and restart the server while clients write scores, leaderboards
and chat messages. Every acknowledged write must survive, and be applied
completely and exactly once. Each crash takes about two seconds.

SIGKILL leaves written data in the kernel's cache, so it does not test fsync.
--power puts the data on a separate disk and discards everything that has not
reached it, as a power cut would. That needs root, loop devices and mkfs.ext4.`

func newCrash() *cobra.Command {
	o := crash.Defaults()
	c := newCommand("crash", o.Run, "Kill the server under load and check for lost writes",
		crashHelp, "--cycles 50")
	c.Example += "\n  sudo throng bench crash --power --cycles 20 -o json"
	c.Flags().BoolVar(&o.Power, "power", false, "simulate a power cut with each kill; needs root")
	return c.crashFlags(&o, "--power")
}

const diskfullHelp = `Fill the server's disk to the last block while clients write scores,
leaderboards and chat messages, then free it. The server must stay up, serve reads,
reject writes with RESOURCE_EXHAUSTED, and accept them again without a restart. It
is then killed and started on a full disk. Every acknowledged write must survive.

The cycles take turns filling the disk instantly, at full write speed and slowly.
The disk is a 512 MiB ext4 image on a loop device, which needs root and mkfs.ext4.
Each cycle takes about eight seconds.

To recover from a full disk in production, see
` + manual.Main + `docs/operate/emergencies.md`

func newDiskfull() *cobra.Command {
	o := crash.Defaults()
	o.Full, o.Cycles = true, 6
	c := newCommand("diskfull", o.Run, "Fill the disk under load and check for lost writes",
		diskfullHelp)
	c.Example = "  sudo throng bench diskfull\n  sudo throng bench diskfull --cycles 30 -o json"
	return c.crashFlags(&o, "bench diskfull")
}

// crashFlags adds the flags that the crash and diskfull benchmarks share. The mounter argument
// names the flag or command that needs root, for the error message.
func (c *command) crashFlags(o *crash.Options, mounter string) *cobra.Command {
	c.reject(mounter+" mounts its own disk and needs root: use sudo",
		func() bool { return (o.Power || o.Full) && os.Geteuid() != 0 })
	c.intFlag(&o.Cycles, "cycles", 1, unlimited, "`number` of cycles, each with one crash")
	c.intFlag(&o.Clients, "clients", 1, crash.ClientsMax, "`number` of writing clients")
	c.intFlag(&o.WritesMin, "writes-min", 1, unlimited,
		"minimum `number` of acknowledged writes per cycle")
	c.seedFlag(&o.Seed)
	return c.Command
}

const eventsHelp = `Check the event stream during a webhook outage. Players write scores, messages,
objects and custom events while a webhook on 127.0.0.1 is up, unavailable and up
again. Every acknowledged write must produce an event with a valid signature,
and an event that is delivered again must keep its ID. The report shows write
latency for each phase.

Then nodes are killed and lose their buffers, while the webhook is unavailable.
The last node of a cluster never returns. Every deleted account, purchase and
refund must still produce its event. Without --database, a cluster has no
objects or purchases. Takes two minutes.`

func newEvents() *cobra.Command {
	o := events.Defaults()
	c := newCommand("events", o.Run, "Check that events survive a webhook outage", eventsHelp,
		"", "--nodes 3 --away 20s -o json")
	c.nodesFlag(&o.Nodes, 1)
	c.intFlag(&o.Players, "players", 1, events.PlayersMax, "`number` of players")
	c.intFlag(&o.Rate, "rate", 1, unlimited, "total `number` of writes per second")
	c.Flags().DurationVar(&o.Away, "away", o.Away, "`time` that the webhook is unavailable")
	c.intFlag(&o.Kills, "kills", 0, unlimited, "`number` of times that a node is killed")
	c.Flags().BoolVar(&o.Database, "database", false, "start PostgreSQL for the record tables")
	c.secondsFlag(&o.Seconds, "`seconds` of writes before the outage, and again after it")
	c.reject("--away must be positive", func() bool { return o.Away <= 0 })
	c.reject("--rate must be at least --players", func() bool { return o.Rate < o.Players })
	c.reject(fmt.Sprintf("a run is limited to %d writes: lower --rate", events.WritesMax),
		func() bool { return float64(o.Rate)*(2*o.Seconds+o.Away.Seconds()) > events.WritesMax })
	return c.Command
}

const failoverHelp = `Repeatedly fail a shard's leader while players write scores, and measure how
soon the shard accepts writes again.

Leaders are first killed (SIGKILL) and restarted: the other nodes see that the
process is gone and take over at once. Then leaders are paused (SIGSTOP) or
partitioned. That looks like a slow node, so the others wait before an election.
For each affected shard, the time runs from the fault to the first acknowledgement
of a write that started after it.

Finally, players with the SDK's default settings start real-time matches, and
the nodes hang in turn for ten seconds. The result is the longest freeze.

Players must see no errors, and each final score must equal the number of
acknowledged writes.

Takes about three minutes. Partitions need root, network namespaces and the ip
command; without them they are skipped.`

func newFailover() *cobra.Command {
	o := failover.Defaults()
	c := newCommand("failover", o.Run, "Fail shard leaders and measure how soon writes resume",
		failoverHelp, "--kills 5 --pauses 1 --cuts 0 --hangs 1")
	c.Example += "\n  sudo throng bench failover -o json"
	c.nodesFlag(&o.Nodes, quorumNodes)
	c.intFlag(&o.Kills, "kills", 1, unlimited, "`number` of times to kill a leader")
	c.intFlag(&o.Pauses, "pauses", 0, unlimited, "`number` of times to pause a leader")
	c.intFlag(&o.Cuts, "cuts", 0, unlimited, "`number` of times to partition a leader; needs root")
	c.intFlag(&o.Hangs, "hangs", 0, unlimited, "`number` of times to hang a node during matches")
	c.writeRateFlag(&o.Rate)
	return c.Command
}

const nemesisHelp = `Inject faults into a cluster while clients write scores, chat and
store objects.

Nodes are killed (also two at once), paused for longer than a lease, wiped and
re-added, and restarted in turn. They suffer one-way and full partitions, slow and
lossy links, full disks and power cuts. The database is killed or restarted.
Meanwhile throng admin adds and removes shards, and drains and replaces nodes.

In a run of a minute or more, files of closed leaderboard periods are corrupted,
truncated or deleted on some replicas, also while a node is down. Each period
keeps one intact copy.

One broken link, a wrong clock and a slow disk each last until the other nodes
serve and the status names the fault. Finally, the database fails over to a
standby that is behind. A second table shows what the status said, and when.

After each fault, the benchmark checks what the clients recorded:

  - Leaderboards are linearizable.
  - No acknowledged score, message or batch is lost, duplicated or reordered.
  - Only members receive group and party messages, and blocks are enforced.
  - No ticket is matched twice, and no turn is played twice.
  - Authoritative matches resume from their last checkpoint, with their players.
  - Each tournament's end callback runs once.
  - Closed periods read back as acknowledged, and no replica stays damaged.
  - At the end, no stale presences remain and all replicas match.

For each fault, the report lists the writes, the client errors, and two recovery
times: until the first successful write, and until every leaderboard and room has
accepted a write. The run also fails if any leaderboard or room accepts no write
for 15 s, even while the database is down, or if there were too few faults,
writes, elections or installed snapshots. If --minutes pass with too few faults,
the run continues until it has enough, for at most twice that time plus a minute.

The benchmark runs its own PostgreSQL. If none is installed, no objects are stored
and rooms keep only their newest messages. As root, each node gets a network
namespace (needs ip) and its own disk (needs mkfs.ext4 and loop devices). Otherwise
nodes connect through proxies on 127.0.0.1, and there are no disk faults.

--break builds the servers with a planted bug, from the sources in the current
directory. The run should then exit with code 1, and the check "the planted bug
was found" shows whether the benchmark caught it.`

func newNemesis() *cobra.Command {
	o := nemesis.Defaults()
	o.ReadCheckpoint = readCheckpoint
	c := newCommand("nemesis", o.Run,
		"Inject faults into a cluster under load and check its guarantees", nemesisHelp,
		"--nodes 3 --minutes 1")
	c.Example += "\n  sudo throng bench nemesis --nodes 5 --minutes 10 -o json" +
		"\n  sudo throng bench nemesis --minutes 3 --break ack-early"
	c.nodesFlag(&o.Nodes, nemesis.NodesMin)
	c.Flags().Float64Var(&o.Minutes, "minutes", o.Minutes, "`minutes` to inject faults")
	c.intFlag(&o.Clients, "clients", 1, nemesis.ClientsMax,
		"`number` of clients for each of scores, chat and storage")
	c.seedFlag(&o.Seed)
	c.Flags().BoolVar(&o.Calm, "calm", false,
		"inject no faults, and fail if the status reports a problem or a leader moves")
	c.Flags().StringVar(&o.Break, "break", "",
		"`bug` to plant: broadcast-twice stores a retried notification to everyone again, "+
			"stale-status leaves followers with old statuses after a fault, "+
			"forget-channel restarts the numbering of an evicted chat, "+
			"idle-board and idle-match lose data that has left memory, "+
			"skip-change leaves a change out of a checkpoint, "+
			"settle-early drops new messages between slots as duplicates, "+
			"ack-early replies before a majority has the write, lose-changes "+
			"migrates slots without their last changes, play-twice counts a retried move as a "+
			"new turn, keep-matched matches a ticket again after a failover, forget-evicted "+
			"applies a retry again after its request id was evicted")
	c.offer("break", nemesis.Bugs())
	c.smokeFlag(func() { o.Slack = time.Minute })
	c.Flags().StringVar(&o.Keep, "keep", "", "`directory` for the nodes' logs and, after a "+
		"failed check, their diagnostics and data (default: keep nothing)")
	c.check(func() error {
		if !(o.Minutes > 0 && o.Minutes <= nemesis.MinutesMax) { // also rejects NaN
			return fmt.Errorf("--minutes %g: want more than 0, at most %d",
				o.Minutes, nemesis.MinutesMax)
		} else if o.Break == "" {
			return nil
		}
		return oneOf("break", nemesis.Bugs(), o.Break)
	})
	return c.Command
}

const reshardHelp = `Fill leaderboards and rooms on three nodes with four shards. Then use
'throng admin reshard' to add four shards and remove two while players play, and
measure their latency and the speed of slot migration.

Players write scores to 512 leaderboards, log in, and play relayed and
authoritative matches. With --load boards, they only write to four leaderboards.
The report has the writes to moving slots apart from the others. Short
migrations are repeated until each p99 has 1,000 samples.

Players must see no errors. At the end, each score must equal the number of
acknowledged writes, all ranks must match a model, and all replicas must match.

--kill also kills the leaders of the source shard, the destination shard and the
meta group during migration, at least three times each. With little data, it
moves further slots until then.`

func newReshard() *cobra.Command {
	o := reshard.Defaults()
	c := newCommand("reshard", o.Run, "Add and remove shards under load", reshardHelp,
		"", "--records 100000 --kill -o json")
	c.intFlag(&o.Records, "records", reshard.Boards, unlimited, "`number` of records to preload")
	c.intFlag(&o.Rooms, "rooms", 1, unlimited, "`number` of rooms to preload")
	c.agedFlag(&o.Aged)
	c.Flags().StringVar(&o.Load, "load", o.Load,
		"`kind` of load: game, or boards for scores on only four leaderboards")
	c.choices("load", &o.Load, reshard.Loads())
	c.writeRateFlag(&o.Rate)
	c.Flags().BoolVar(&o.Kill, "kill", false, "kill nodes while slots migrate")
	c.smokeFlag(func() {
		o.Quiet = 500 * time.Millisecond
		o.Samples = 10
	})
	return c.Command
}

const resumeHelp = `Drop the connections of chatting sessions, and check that every message still
reaches every room member exactly once and in order. Once a second, a random fifth
of all sockets is reset. The clients reconnect and resume their sessions.

With --nodes 3, the benchmark alternates between resetting sockets and killing
(SIGKILL) and restarting a node. That node's sessions must resume on another node.
Takes about half a minute.` + filesHelp

func newResume() *cobra.Command {
	o := resume.Defaults()
	c := newCommand("resume", o.Run, "Drop connections under chat load and check for lost messages",
		resumeHelp, "", "--nodes 3", "--sessions 200 --drops 5 -o json")
	c.nodesFlag(&o.Nodes, 1)
	c.intFlag(&o.Sessions, "sessions", resume.SessionsMin, unlimited, "`number` of sessions")
	c.intFlag(&o.Drops, "drops", 1, unlimited, "`number` of times to drop connections")
	c.rateFlag(&o.Rate, load.RateMin, load.RateMax,
		"total `messages` per second; a cluster defaults to 500")
	c.defaultIf(func() bool { return o.Nodes > 1 }, "rate", 500)
	c.addrFlags()
	c.needsFiles("--sessions", &o.Sessions)
	c.smokeFlag(func() { o.Every = 200 * time.Millisecond })
	return c.Command
}

const rollingHelp = `Restart a cluster's nodes one at a time, as in an upgrade, while players write
scores. Measure the longest time that a player goes without an acknowledged write.

On SIGTERM, a node hands over its shards and sends its clients to other nodes,
where they resume their sessions. The next node restarts as soon as all report
ready on /readyz. Follow the same procedure for your own upgrades.

Players must see no errors, every session must resume, and each final score must
equal the number of acknowledged writes. Takes ten seconds, plus three per round.`

func newRolling() *cobra.Command {
	o := rolling.Defaults()
	c := newCommand("rolling", o.Run, "Perform a rolling restart under load", rollingHelp,
		"", "--rounds 1 -o json")
	c.nodesFlag(&o.Nodes, quorumNodes)
	c.intFlag(&o.Rounds, "rounds", 1, unlimited, "`number` of times to restart all nodes")
	c.writeRateFlag(&o.Rate)
	return c.Command
}
