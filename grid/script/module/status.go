package module

import "github.com/thronggrid/throng/grid/fault"

// Status is the deployment state of a cluster's modules.
//
//codec:generate reply append=.append decode=readStatus
type Status struct {
	Version uint64 // the active version, or 0 if none was ever deployed
	Staged  uint64 // the staged version, or 0
	Reports []Report
}

// Report is a node's latest deployment state.
//
//codec:generate command append=.append
type Report struct {
	Node   uint32
	Runs   uint64 // the modules version that the node is running
	Tried  uint64 // the last version that the node tried to load
	Reason string // the error from the last load attempt, or "" if it succeeded
	// InUse has the checksums of the archives that the node's matches run. Only those that the
	// cluster has are stored.
	InUse []string `codec:"omitempty"`
}

// Of returns the deployment state that a node last reported, or the zero Report if the node has not
// reported.
func (s *Status) Of(node uint32) Report {
	for _, r := range s.Reports {
		if r.Node == node {
			return r
		}
	}
	return Report{}
}

func (r *Report) validate() error {
	if len(r.Reason) > ReasonBytesMax {
		return fault.New(fault.InvalidArgument, "a reason of %d bytes", len(r.Reason))
	}
	return nil
}
