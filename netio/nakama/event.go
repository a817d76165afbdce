package nakama

import (
	"net/http"
	"time"

	"github.com/thronggrid/throng/grid/event/custom"
	"github.com/thronggrid/throng/grid/fault"
)

var errTimestamp = fault.New(fault.InvalidArgument,
	"the timestamp of an event is written as RFC 3339 says: 2026-01-31T12:00:00Z")

func (s *Server) eventRoutes() map[string]methods {
	return map[string]methods{"event": {http.MethodPost: s.publishEvent}}
}

// publishEvent takes an event of the game's own. Whatever the body says in "external", it is a
// player's.
func (s *Server) publishEvent(q *request) (any, error) {
	r, timestamp := new(custom.Request), ""
	err := q.bodyFields(
		fields{"name": &r.Name, "properties": &r.Properties, "timestamp": &timestamp})
	if err != nil {
		return nil, err
	}
	if timestamp != "" {
		at, err := time.Parse(time.RFC3339, timestamp)
		if err != nil {
			return nil, errTimestamp
		}
		r.Timestamp = at.UnixMicro()
	}
	if _, err := do(s, q, custom.Publish, r); err != nil {
		return nil, err
	}
	return empty{}, nil
}
