package authoritative

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

var _ grid.StepState = (*Matches)(nil)

// Steps implements grid.StepState.
func (s *Matches) Steps() (clients []grid.ID) {
	s.byKey.Scan(func(key string, r *record) bool {
		saved := r.checkpoint
		if p, _ := s.parts.Get(key); len(p.current) > 0 {
			saved = append(slices.Concat(p.current...), r.checkpoint...)
		}
		if len(saved) == 0 {
			return true
		}
		var m savedMatch
		in := pack.NewCursor(saved)
		// No host can resume a checkpoint that does not decode.
		if err := m.decode(&in); err == nil && m.step != nil {
			clients = append(clients, m.step.id)
		}
		return true
	})
	return clients
}
