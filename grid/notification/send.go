package notification

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/push"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/session"
)

// SendRequest sends a notification to users. Encoding: [[user, …], notification, cursor or nil].
//
//codec:generate request read=readSend
type SendRequest struct {
	// Users lists up to UsersMax recipients. An empty list requests a broadcast: to all accounts if
	// the notification is persistent, and otherwise to all online users.
	Users []grid.ID `codec:"users=UsersMax"`
	// Notification should have an ID, so that a retry does not deliver a persistent notification
	// twice. Its Created field is ignored.
	Notification Notification
	// Cursor continues a broadcast. It is SendReply.Next from the previous request for the same
	// notification, or nil at the start. A retry repeats only that request's part of the broadcast.
	Cursor []byte `codec:"cursor"`
}

// validate checks the notification and discards any creation time that the sender supplied.
func (r *SendRequest) validate() error {
	r.Notification.Created = 0
	return r.Notification.check()
}

// SendReply holds the number of users notified. Encoding: [user count, next cursor or nil].
//
//codec:generate append=appendSendReply decode=decodeSendReply
type SendReply struct {
	Users int `codec:"uint"`
	// Next is the cursor with which to continue a broadcast, or nil if it is complete.
	Next []byte `codec:"cursor"`
}

// sender serves a SendRequest.
type sender struct{ services *grid.Services }

func (s sender) send(ctx context.Context, c *grid.Caller, r *SendRequest) (SendReply, error) {
	n := r.Notification
	if n.Created = s.services.Clock.Micros(); n.ID == (grid.ID{}) {
		s.services.Calls.Random(n.ID[:])
	}
	switch {
	case len(r.Users) > 0:
		return SendReply{Users: len(r.Users)}, s.add(ctx, &n, r.Users)
	case n.Persistent && s.services.AtLevel(broadcastLevel):
		return s.broadcast(ctx, &n, r.Cursor)
	case n.Persistent:
		return s.storeForAll(ctx, &n, r.Cursor)
	}
	return s.pushToAll(ctx, &n, r.Cursor, c.User)
}

// add notifies users, in transactions of up to sentAtOnce recipients. It skips the users who
// already have the notification as a broadcast.
func (s sender) add(ctx context.Context, n *Notification, users []grid.ID) error {
	parts := slices.Collect(slices.Chunk(users, sentAtOnce))
	return call.Each(len(parts), func(i int) error {
		err := s.addSome(ctx, n, parts[i], n.Persistent)
		if err == errBroadcast {
			from := reader{s.services.Records, s.services.Calls}
			if parts[i], err = from.withoutBroadcast(ctx, n.ID, parts[i]); err == nil {
				err = s.addSome(ctx, n, parts[i], false)
			}
		}
		return err
	})
}

var errBroadcast = errors.New("the id belongs to a broadcast")

// addSome notifies users in one transaction. With check, it may return errBroadcast instead.
func (s sender) addSome(ctx context.Context, n *Notification, users []grid.ID, check bool) error {
	p, id := new(record.Plan), record.UUID(n.ID)
	for i := 0; n.Persistent && i < len(users); i++ {
		Plan(p, users[i], n.ID)
	}
	if check {
		p.Share(broadcastsTable, id)
	}
	return outbox.Update(ctx, s.services, p, func(tx *outbox.Tx) error {
		if check {
			if row, err := tx.Get(broadcastsTable, id); row != nil || err != nil {
				return cmp.Or(err, errBroadcast)
			}
		}
		return Add(tx, n, users...)
	})
}

// outOfTime reports whether this request has spent longer than sendingMax on broadcasting n.
func (s sender) outOfTime(n *Notification) bool {
	return s.services.Clock.Micros()-n.Created > sendingMax.Microseconds()
}

// storeForAll stores a separate copy of a notification for every account, as is necessary below
// broadcastLevel. After sendingMax it stops, and returns the last user id as the cursor.
func (s sender) storeForAll(
	ctx context.Context, n *Notification, cursor []byte,
) (reply SendReply, _ error) {
	var last grid.ID
	if cursor != nil && len(cursor) != len(last) {
		return reply, grid.ErrCursor
	}
	copy(last[:], cursor)
	accounts := account.Client{Calls: s.services.Calls}
	for {
		users, err := accounts.After(ctx, last, UsersMax)
		if err == nil {
			err = s.add(ctx, n, users)
		}
		if reply.Users += len(users); err != nil || len(users) < UsersMax {
			return reply, err
		}
		if last = users[len(users)-1]; s.outOfTime(n) {
			reply.Next = last[:]
			return reply, nil
		}
	}
}

// pushToAll pushes a notification to all online users except the backend, slot by slot. After
// sendingMax it stops, and returns the next slot as the cursor.
func (s sender) pushToAll(
	ctx context.Context, n *Notification, cursor []byte, servers grid.ID,
) (reply SendReply, _ error) {
	next := 0
	if cursor == nil {
		to := s.services.Events.NewBatch()
		n.addEvents(to, grid.ID{})
		to.Flush()
	} else if len(cursor) == 2 {
		next = int(binary.BigEndian.Uint16(cursor))
	}
	if cursor != nil && next == 0 || next >= grid.Slots {
		return reply, grid.ErrCursor
	}
	for {
		var sent atomic.Int64
		err := call.Each(min(slotsAtOnce, grid.Slots-next), func(i int) error {
			return session.EachUsers(ctx, s.services.Calls, grid.Slot(next+i),
				func(users []session.User) error {
					sent.Add(s.push(n, users, servers))
					return nil
				})
		})
		reply.Users += int(sent.Load())
		if next += slotsAtOnce; err != nil || next >= grid.Slots {
			return reply, err
		}
		if s.outOfTime(n) {
			reply.Next = binary.BigEndian.AppendUint16(nil, uint16(next))
			return reply, nil
		}
	}
}

// push pushes a notification to the listed users, apart from one excluded user id. It returns the
// number of users notified.
func (s sender) push(n *Notification, users []session.User, except grid.ID) (sent int64) {
	var at []grid.Address
	for _, u := range users {
		if u.ID != except {
			at, sent = append(at, u.At...), sent+1
		}
	}
	push.Sender{Gateways: s.services.Gateways}.To(at, KindNotified, n.Event())
	return sent
}
