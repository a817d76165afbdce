package turn

import (
	"context"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/push"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
)

// notify sends a match's pending "your turn" or "match ended" notifications. It then reports to the
// match's slot that they were sent.
func (r referee) notify(ctx context.Context, m *Match) error {
	users := m.unnotified()
	if len(users) == 0 {
		return nil
	}
	yours, ended := notification.Turn(m.ID, match.Name(m.ID), m.Game, m.Turn)
	n := yours
	if m.ended() {
		n = ended
	}
	p := new(record.Plan)
	for _, user := range users {
		notification.Plan(p, user, yours.ID, n.ID)
	}
	err := outbox.Update(ctx, r.Services, p, func(tx *outbox.Tx) error {
		for i := 0; n == ended && i < len(users); i++ {
			if err := notification.Forget(tx, users[i], yours.ID); err != nil {
				return err
			}
		}
		return notification.Add(tx, n, users...)
	})
	if errors.Is(err, record.ErrNone) {
		err = r.notifyOnline(ctx, n, users)
	}
	if err != nil {
		return err
	}
	body := appendNotifiedCommand(nil, notifiedCommand{m.ID, m.Turn})
	_, err = r.Calls.Repeat(ctx, slotOf(m.ID), kindNotified, body)
	return err
}

// notifyOnline notifies only online users. It is the fallback for a cluster without record tables.
func (r referee) notifyOnline(
	ctx context.Context, n *notification.Notification, users []grid.ID,
) error {
	n.Persistent, n.Created = false, r.Clock.Micros()
	to := push.Sender{Calls: r.Calls, Gateways: r.Gateways}
	for _, user := range users {
		if _, err := to.User(ctx, user, notification.KindNotified, n.Event()); err != nil {
			return err
		}
	}
	return nil
}
