package job

// claimCommand leases the oldest available job, if the given version of the modules is active.
//
//codec:generate command
type claimCommand struct {
	version   uint64
	seed      string `codec:"omitempty,bytes"` // for a job that has none yet
	onlyTasks bool   `codec:"omitempty"`
}

// claimReply is empty if no job is available.
//
//codec:generate reply
type claimReply struct {
	id               uint64 `codec:"omitempty"`
	stamp            int64  `codec:"grouped"`
	pieces           uint64 `codec:"grouped"` // number of chunks in the job's stored history
	dropped          uint64 `codec:"grouped"` // see Jobs.dropped
	handler, subject string `codec:"grouped"`
	at               int64  `codec:"grouped"`
	data             string `codec:"omitempty,bytes"`
	seed             string `codec:"omitempty,bytes"`
	started          int64  `codec:"grouped"`
	failures         int    `codec:"omitempty,size"`
}

// leaseID identifies a job and a runner's lease on it.
type leaseID struct {
	id    uint64
	stamp int64 // when the runner claimed the job
}

//codec:generate command
type endCommand struct {
	leaseID `codec:"inline"`
	failed  bool   `codec:"omitempty"` // the function has returned an error
	failure string `codec:"omitempty"`
	// The next attempt's history has tail in place of the last cut bytes.
	cut  uint64 `codec:"omitempty"`
	tail []byte `codec:"omitempty,view"`
	// waits makes a job that has failed unsettled at once.
	waits bool `codec:"omitempty"`
}

//codec:generate command
type noteCommand struct {
	leaseID `codec:"inline"`
	place   uint64 // the chunk's index in the history
	piece   []byte `codec:"view"`
	last    bool   // the chunk ends an entry
}

//codec:generate command
type dueQuery struct {
	version   uint64
	now       int64
	onlyTasks bool `codec:"omitempty"`
}

//codec:generate command
type pieceQuery struct{ id, place uint64 }

//codec:generate reply
type pieceReply struct {
	piece string `codec:"bytes,view"`
}
