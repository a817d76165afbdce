package nemesis

import (
	"math"
	"time"
)

// Options configures the benchmark.
type Options struct {
	Nodes   int     // NodesMin to process.NodesMax
	Minutes float64 // duration, up to MinutesMax; extended if there were too few faults
	Clients int     // clients per workload (scores, chat, objects), 1 to ClientsMax
	Seed    uint64  // random seed for operations and faults
	Break   string  // optional bug to plant in the servers; see Bugs
	Keep    string  // optional directory for node logs and failure evidence

	Calm bool // inject no faults, and fail on any alarm or election
	// Slack extends the time that a board or room may go without a write, and the time limit of a
	// broadcast, for a busy machine.
	Slack time.Duration `json:"-"`

	ReadCheckpoint ReadCheckpoint `json:"-"` // if nil, checkpoints are not checked
}

// Bounds of Options.
const (
	NodesMin   = 3
	ClientsMax = 32
	MinutesMax = 24 * 60
)

// Minimum activity that a run needs to pass.
const (
	faultsPerMinute = 6
	sortsMin        = 8
	// windowWritesMin is the minimum number of acknowledged writes between a fault and recovery.
	windowWritesMin = 20
	// To pass, a run's overall write rate must reach 1/rateShare of its rate before the first
	// fault. A typical run reaches half.
	rateShare = 20
	// To pass, a run needs one election per faultsPerElection faults, and one installed snapshot
	// per faultsPerSnapshot faults. These minimums are low because most faults hit followers, or
	// end before a replica falls far behind.
	faultsPerElection, faultsPerSnapshot = 4, 30
	// At least one in faultsPerDatabase faults must hit the database. Of the roughly 25 fault
	// kinds, three are database faults.
	faultsPerDatabase = 20
	// To pass, a run needs one match restored from a checkpoint per faultsPerResume faults. This
	// minimum is low because most faults let a match be handed over to another node instead.
	faultsPerResume = 30
)

// Defaults returns the default options.
func Defaults() Options {
	return Options{Nodes: 5, Minutes: 10, Clients: 6}
}

func (o *Options) damagesFiles() bool {
	return o.Minutes >= damageMinutes && o.Break == "" && !o.Calm
}

func (o *Options) faultsMin() (faults, sorts int) {
	faults = max(1, int(math.Floor(o.Minutes*faultsPerMinute)))
	return faults, min(sortsMin, faults)
}
