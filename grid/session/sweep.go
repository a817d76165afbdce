package session

import (
	"slices"

	"github.com/thronggrid/throng/grid"
)

// gatewayCount counts the sessions that are attached to one gateway.
type gatewayCount struct {
	origin   grid.Origin
	attached int
}

// countAttached adds n to the count of the session's gateway, if the session is attached.
func (s *Sessions) countAttached(e *entry, n int) {
	if e.id == 0 || e.ends != 0 {
		return
	}
	i := slices.IndexFunc(s.gateways, func(g gatewayCount) bool { return g.origin == e.origin })
	if i < 0 {
		i, s.gateways = len(s.gateways), append(s.gateways, gatewayCount{origin: e.origin})
	}
	if s.gateways[i].attached += n; s.gateways[i].attached == 0 {
		s.gateways = slices.Delete(s.gateways, i, i+1)
	}
}

// Stranded calls f with the sessions that are still attached to dead gateways, until f returns
// false. It scans the slot only if there are any. It is read-only.
func (s *Sessions) Stranded(fences grid.Fences, f func(user grid.ID, at grid.Address) bool) {
	if slices.ContainsFunc(s.gateways, func(g gatewayCount) bool { return fences.Dead(g.origin) }) {
		s.ascend(new(grid.ID), 0, func(e entry) bool {
			return e.ends != 0 || !fences.Dead(e.origin) || f(e.user, e.address())
		})
	}
}

// Sweep detaches the sessions whose gateways have been declared dead, and starts their grace
// period. The period is given in microseconds and capped at GraceMax.
func (s *Sessions) Sweep(t *grid.Turn, grace int64) {
	var lost []deadline
	s.Stranded(t.Fences, func(user grid.ID, at grid.Address) bool {
		lost = append(lost, deadline{user: user, id: at.Session})
		return true
	})
	for _, d := range lost {
		e, _ := s.find(&d.user, d.id)
		s.detach(t, e, grace)
	}
}
