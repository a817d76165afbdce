package party

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

var errOutside = fault.New(fault.PermissionDenied,
	"only members see who is in a party: join it first, with party.join")

var queries = grid.Handlers[*Parties]{
	KindGet: grid.Query((*Parties).get),
	KindKeys: func(s *Parties, _ *grid.Turn, body, out []byte) ([]byte, error) {
		return walk.AppendKeys(out, body, &s.byKey)
	},
}

// Query appends the reply to a query, one array, to out. On error it returns out unchanged and a
// *fault.Error. It may run concurrently with other queries, but not with Apply.
func (s *Parties) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(s, "unknown party query", nil, kind, body, out)
}

func (s *Parties) get(r command) (Party, error) {
	p, found := s.byKey.Get(pack.View(r.key))
	switch {
	case !found:
		return Party{}, errNotFound
	case !r.server && find(p.members, r.by.at.Session) < 0:
		return Party{}, errOutside
	}
	return p.public(r.key, r.server || r.by.at.Session == p.leader, nil), nil
}
