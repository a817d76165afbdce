package session

import "github.com/thronggrid/throng/grid"

// backendsUser is the user id that all backends share.
var backendsUser = grid.ServersUser()

// Backends returns the number of attached backend sessions, which SessionsOfServersMax limits. It
// is read-only.
func (s *Sessions) Backends() (count int64) {
	s.each(&backendsUser, 0, func(e entry) bool {
		if e.ends == 0 {
			count++
		}
		return true
	})
	return count
}
