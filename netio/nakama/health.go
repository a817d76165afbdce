package nakama

import (
	"net/http"

	"github.com/thronggrid/throng/grid/fault"
	api "github.com/thronggrid/throng/grid/nakama"
)

var errNotReady = fault.New(fault.Unavailable, "This node is not ready. Use another node.")

// checkReady decides the result of every health check, over HTTP and gRPC.
func (s *Server) checkReady(*request) error {
	if ready := s.options.Ready; ready != nil && !ready() {
		return errNotReady
	}
	return nil
}

// serveHealth answers a health check. Only healthPath is part of the API. The root path ignores
// Options.Refuse, because a node whose API is off still serves the binary protocol.
func (s *Server) serveHealth(w http.ResponseWriter, r *http.Request) {
	var reply any
	err := s.checkReady(nil)
	if err == nil && r.URL.Path == healthPath {
		reply, err = api.Empty{}, s.options.Refuse()
	}
	if err != nil {
		s.fail(w, r, err)
		return
	}
	s.answer(w, r, http.StatusOK, reply)
}
