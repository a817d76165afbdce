package job

import "github.com/thronggrid/throng/grid"

var _ grid.StepState = (*Jobs)(nil)

// Steps implements grid.StepState.
func (s *Jobs) Steps() (clients []grid.ID) {
	s.byID.Scan(func(id uint64, w *waiting) bool {
		if len(w.history) > 0 {
			c := claim{Job: w.Job, id: id}
			clients = append(clients, c.clientID())
		}
		return true
	})
	return clients
}
