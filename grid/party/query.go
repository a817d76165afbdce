package party

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

var errOutside = fault.New(fault.PermissionDenied,
	"only members see who is in a party: join it first, with party.join")

// Query appends the reply to a query, one array, to out. On error it returns out unchanged and a
// *fault.Error. It may run concurrently with other queries, but not with Apply.
func (s *Parties) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	if kind == KindKeys {
		return walk.AppendKeys(out, body, &s.byKey)
	}
	if kind != KindGet {
		return out, fault.New(fault.Unimplemented, "unknown party query %#04x", uint16(kind))
	}
	in := pack.NewCursor(body)
	n := in.Array()
	var r command
	if err := cmp.Or(in.Err(), r.decode(&in, n, 0)); err != nil {
		return out, fault.Of(err)
	}
	p, found := s.byKey.Get(pack.View(r.key))
	switch {
	case !found:
		return out, errNotFound
	case !r.server && find(p.members, r.by.at.Session) < 0:
		return out, errOutside
	}
	return p.append(out, r.key, r.server || r.by.at.Session == p.leader), nil
}
