package nakama

import (
	"net/http"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/matchmaker"
)

// matchTokenLife is for how long players who were matched can join by their tokens.
const matchTokenLife = 2 * time.Minute

// matchToken returns a token for a match that the matchmaker has made.
func (s *Server) matchToken(match grid.ID) (string, error) {
	return s.matches.Issue(match, s.options.Now().Add(matchTokenLife))
}

func (s *Server) matchmakerRoutes() map[string]methods {
	return map[string]methods{
		"matchmaker/stats": {http.MethodGet: s.getMatchmakerStats},
		"matchmaker":       nil,
		"matchmaker/":      nil,
	}
}

type matchmakerStats struct {
	Tickets int          `json:"ticket_count,omitempty"`
	Oldest  time.Time    `json:"oldest_ticket_create_time,omitzero"`
	Last    []completion `json:"completions,omitempty"`
}

type completion struct {
	Added   time.Time `json:"create_time"`
	Matched time.Time `json:"complete_time"`
}

func (s *Server) getMatchmakerStats(q *request) (any, error) {
	is, err := do(s, q, matchmaker.GetStats, new(matchmaker.Request))
	out := matchmakerStats{Tickets: is.Tickets}
	if is.Oldest != 0 {
		out.Oldest = time.UnixMicro(is.Oldest).UTC()
	}
	for _, w := range is.Last {
		out.Last = append(out.Last,
			completion{time.UnixMicro(w.Added).UTC(), time.UnixMicro(w.Matched).UTC()})
	}
	return out, err
}
