package forward

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/shard/peer"
)

// PushUser sends a push to the leader of a user's slot, which passes it to the user's sessions. It
// reports false if it sent nothing, because that leader is this node, unknown or unreachable.
func (f *Forwarder) PushUser(user grid.ID, kind grid.Kind, body []byte) bool {
	p := grid.Push{Kind: kind, Slot: grid.SlotOf(user[:])}
	leader := f.options.Leader(p.Slot)
	return leader != 0 && leader != f.self &&
		f.send(leader, peer.Pushes, appendPush([]byte{toUser}, &p, nil, user[:], body))
}

// pushToUsers delivers the pushes of a toUser message.
func (f *Forwarder) pushToUsers(in *inbox) {
	out := grid.Effects{Bytes: in.Bytes}
	for _, p := range in.Pushes {
		var q call.UserQuery
		copy(q.User[:], in.Of(p.Stream))
		reply, _ := f.options.State.Query(p.Slot, session.KindAddresses,
			call.AppendUserQuery(nil, q))
		all, err := session.DecodeAddresses(new(pack.NewCursor(reply)))
		if err != nil { // the slot is no longer here
			f.lost.Add(1)
		}
		for _, to := range all {
			out.Pushes = append(out.Pushes, grid.Push{Kind: p.Kind, To: to, Body: p.Body})
		}
	}
	f.Forward(&out)
}
