package job

// claimCommand leases the oldest available job, if the given version of the modules is active.
//
//codec:generate command
type claimCommand struct{ version uint64 }

// claimReply is empty if no job is available.
//
//codec:generate reply
type claimReply struct {
	id               uint64 `codec:"omitempty"`
	stamp            int64  `codec:"grouped"`
	pieces           uint64 `codec:"grouped"` // number of chunks in the job's stored history
	dropped          uint64 `codec:"grouped"` // jobs dropped from a full queue
	handler, subject string `codec:"grouped"`
	at               int64  `codec:"grouped"`
	data             string `codec:"omitempty,bytes"`
}

// leaseID identifies a job and a runner's lease on it.
type leaseID struct {
	id    uint64
	stamp int64 // when the runner claimed the job
}

//codec:generate command
type endCommand struct {
	leaseID `codec:"inline"`
	failed  bool `codec:"omitempty"` // the function has returned an error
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
	version uint64
	now     int64
}

//codec:generate command
type pieceQuery struct{ id, place uint64 }

//codec:generate reply
type pieceReply struct {
	piece string `codec:"bytes,view"`
}
