package netio

import (
	"fmt"
	"sync"

	"github.com/thronggrid/throng/netio/listen"
)

// accepting is the state of the listeners.
type accepting struct {
	sync.Mutex
	deflects bool // they are closed until Deflect(false)
	closed   bool // they are closed for good
}

// StopAccepting closes the listeners. Open connections are served as before.
func (s *Server) StopAccepting() {
	s.accepting.Lock()
	s.eachPort((*listen.Port).Quiesce)
	s.accepting.Unlock()
	s.closePorts()
}

func (s *Server) closePorts() {
	s.accepting.Lock()
	defer s.accepting.Unlock()
	s.accepting.closed = true
	s.eachPort((*listen.Port).Close)
}

func (s *Server) eachPort(f func(*listen.Port)) {
	for _, port := range s.ports {
		f(port)
	}
}

// Deflect(true) refuses new connections, and closes each HTTP connection after its next response,
// until Deflect(false). A proxy sends a refused request to another node, but passes on a 503.
func (s *Server) Deflect(on bool) error {
	a := &s.accepting
	a.Lock()
	defer a.Unlock()
	if a.closed || a.deflects == on {
		return nil
	}
	if s.conns.Deflect(on); on {
		s.eachPort((*listen.Port).Quiesce)
		s.eachPort((*listen.Port).Close)
	} else {
		for _, port := range s.ports {
			if err := port.Reopen(s.engine); err != nil {
				s.eachPort((*listen.Port).Close)
				return fmt.Errorf("listen on %s: %w", port.Addr(), err)
			}
		}
	}
	a.deflects = on
	return nil
}
