package module

import (
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Status is the deployment state of a cluster's modules, encoded as [active version, staged
// version, [node's Report, …]].
type Status struct {
	Version uint64 // the active version, or 0 if none was ever deployed
	Staged  uint64 // the staged version, or 0
	Reports []Report
}

// Report is a node's latest deployment state, encoded as [node number, running version, last
// version tried, load error].
type Report struct {
	Node   uint32
	Runs   uint64 // the modules version that the node is running
	Tried  uint64 // the last version that the node tried to load
	Reason string // the error from the last load attempt, or "" if it succeeded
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

func (s *Status) append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendUint(pack.AppendArray(b, 3), s.Version), s.Staged)
	b = pack.AppendArray(b, len(s.Reports))
	for i := range s.Reports {
		b = s.Reports[i].append(b)
	}
	return b
}

func readStatus(in *pack.Cursor) (s Status, err error) {
	more := in.Fields(3)
	s.Version, s.Staged = in.Uint(), in.Uint()
	for range in.Array() {
		r, err := readReport(in)
		if err != nil {
			return s, err
		}
		s.Reports = append(s.Reports, r)
	}
	return s, in.End(more)
}

func (r *Report) append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendUint(pack.AppendArray(b, 4), uint64(r.Node)), r.Runs)
	return pack.AppendString(pack.AppendUint(b, r.Tried), r.Reason)
}

func readReport(in *pack.Cursor) (Report, error) {
	more := in.Fields(4)
	r := Report{uint32(in.Uint()), in.Uint(), in.Uint(), string(in.String())}
	if len(r.Reason) > ReasonBytesMax {
		return r, fault.New(fault.InvalidArgument, "a reason of %d bytes", len(r.Reason))
	}
	return r, in.End(more)
}
