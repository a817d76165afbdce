package notification

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/call"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/push"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/session"
)

// sender serves a SendRequest.
type sender struct{ services *grid.Services }

func (s sender) send(
	ctx context.Context, c *grid.Caller, r *SendRequest,
) (reply SendReply, err error) {
	if len(r.Users) == 0 {
		return s.tellAll(ctx, c, r)
	}
	for some := range slices.Chunk(r.Users, sentAtOnce) { // so that no transaction is large
		err := outbox.Update(ctx, s.services, func(tx *outbox.Tx) error {
			return Add(tx, &r.Notification, some...)
		})
		if err != nil {
			return reply, err
		}
		reply.Users += len(some)
	}
	return reply, nil
}

// tellAll tells all who have a session, but for the servers, slot by slot, until its time is over.
// Its cursor is the next slot.
func (s sender) tellAll(
	ctx context.Context, c *grid.Caller, r *SendRequest,
) (reply SendReply, err error) {
	next := 0
	if r.Cursor != nil {
		if len(r.Cursor) == 2 {
			next = int(binary.BigEndian.Uint16(r.Cursor))
		}
		if next == 0 || next >= grid.Slots {
			return reply, grid.ErrCursor
		}
	}
	n, begun := r.Notification, s.services.Clock.Micros()
	if n.Created = begun; n.ID == (grid.ID{}) {
		s.services.Calls.Random(n.ID[:])
	}
	if r.Cursor == nil && !n.Persistent {
		to := s.services.Events.NewBatch()
		n.tell(to, grid.ID{})
		to.Flush()
	}
	for next < grid.Slots {
		if s.services.Clock.Micros()-begun > sendingMax.Microseconds() {
			reply.Next = binary.BigEndian.AppendUint16(nil, uint16(next))
			return reply, nil
		}
		told := make([]int, min(slotsAtOnce, grid.Slots-next))
		err := call.Each(len(told), func(i int) error {
			return session.EachUsers(ctx, s.services.Calls, grid.Slot(next+i),
				func(users []session.User) error {
					users = slices.DeleteFunc(users,
						func(u session.User) bool { return u.ID == c.User })
					told[i] += len(users)
					return s.tell(ctx, users, &n)
				})
		})
		if err != nil {
			return reply, err
		}
		for _, users := range told {
			reply.Users += users
		}
		next += len(told)
	}
	return reply, nil
}

// tell tells users whose connections are known.
func (s sender) tell(ctx context.Context, users []session.User, n *Notification) error {
	if n.Persistent && len(users) > 0 {
		ids := make([]grid.ID, len(users))
		for i := range users {
			ids[i] = users[i].ID
		}
		var fresh []grid.ID
		err := s.services.Records.Update(ctx, func(tx record.Tx) (err error) {
			fresh, err = n.keep(tx, ids)
			n.tell(event.Of(tx), fresh...)
			return err
		})
		if err != nil {
			return err
		}
		users = slices.DeleteFunc(users,
			func(u session.User) bool { return !slices.Contains(fresh, u.ID) })
	}
	var at []grid.Address
	for _, u := range users {
		at = append(at, u.At...)
	}
	push.Sender{Gateways: s.services.Gateways}.To(at, KindNotified, n.Event())
	return nil
}
