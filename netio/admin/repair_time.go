package admin

import "net/http"

// TimeRepair describes a repair of stored time that a wrong clock has left in the future.
type TimeRepair struct {
	Ahead float64 `json:"ahead_seconds"` // 0 if there is nothing to repair
	// Boards and Tournaments name those that have ended early, and that the repair reopens.
	Boards      []string `json:"boards"`
	Tournaments []string `json:"tournaments"`
	// Restarting is set if the node must first restart with the corrected clock. Repeat the request
	// when it is back.
	Restarting bool `json:"restarting,omitempty"`
}

func (s *Server) repairTime(r *http.Request) (any, error) {
	if s.options.Node.RepairTime == nil {
		return nil, errNoCluster
	}
	return s.options.Node.RepairTime(r.Context(), r.Method != http.MethodPost)
}
