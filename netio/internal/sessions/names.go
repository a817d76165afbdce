package sessions

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
)

// renamed refetches the user's name.
func (l *Loop) renamed(k *Client) {
	l.recheck.moved(k.Number()) // mark pending queries as stale: they may return the old name
	l.FollowSession(k)
}

// named copies the user's current names and sanctions to the connection. If the user's slot
// is waiting for this gateway to acknowledge the change, named sends the acknowledgement.
func (l *Loop) named(k *Client, r *session.BoundReply) {
	k.Names = r.Names
	k.TranslateAs(r.Username)
	l.sanction(k, sanction{r.Shadowed, r.MutedUntil})
	if !r.Untold {
		return
	}
	q := session.KnowsRequest{Name: r.Username, Shadowed: r.Shadowed, MutedUntil: r.MutedUntil,
		ConfirmRequest: l.binding(k)}
	l.nameAcknowledged(k, l.command(k.Number(), &k.User, session.KindKnows, &q))
}

// nameAcknowledged handles the result of telling the user's slot that this gateway has the new
// username. After a retryable error, it schedules another check of that slot's sessions.
func (l *Loop) nameAcknowledged(k *Client, err error) {
	if err != nil && fault.Of(err).Retry > 0 {
		l.recheck.failed.Add(grid.SlotOf(k.User[:]))
	}
}
