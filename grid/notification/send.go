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
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/session"
)

// SendRequest sends a notification to users. Encoding: [[user, …], notification, cursor or nil],
// optionally followed by More.
//
//codec:generate request read=readSend
type SendRequest struct {
	// Users lists 1 to UsersMax recipients, unless the notification is for everyone.
	Users []grid.ID `codec:"users=UsersMax"`
	// Notification should have an ID, so that a retry does not deliver a persistent notification
	// twice. Its Created field is ignored.
	Notification Notification
	// Cursor continues a broadcast. It is SendReply.Next from the previous request for the same
	// notification, or nil at the start. A retry repeats only that request's part of the broadcast.
	Cursor []byte `codec:"cursor"`
	// More lists up to MoreMax further notifications for the same transaction, each with its one
	// recipient. It requires exactly one user in Users.
	More []Kept `codec:"omitempty"`
	// Everyone requests a broadcast instead: to all accounts if the notification is persistent, and
	// otherwise to all online users.
	Everyone bool `codec:"-"`
}

// CheckUnencoded requires either users or Everyone. The binary protocol encodes a broadcast as an
// empty list, so code that takes its recipients from a backend must call this first.
func (r *SendRequest) CheckUnencoded() error {
	switch listed := len(r.Users) > 0; {
	case !listed && !r.Everyone:
		return fault.New(fault.InvalidArgument,
			"the list of users is empty: name the recipients, or set everyone")
	case listed && r.Everyone:
		return fault.New(fault.InvalidArgument, "give either users or everyone")
	}
	return nil
}

// validate checks the notifications and discards any creation time that the sender supplied.
func (r *SendRequest) validate() error {
	if len(r.More) > MoreMax || len(r.More) > 0 && len(r.Users) != 1 {
		return fault.OverLimit("%d further notifications and %d users: use up to "+
			"%d, with one user", len(r.More), len(r.Users), MoreMax)
	}
	r.Notification.Created = 0
	err := r.Notification.Check()
	for i := range r.More {
		r.More[i].Created = 0
		err = cmp.Or(err, r.More[i].Check())
	}
	return err
}

// SendReply holds the number of users notified.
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
	n, largest := r.Notification, len(r.Notification.Content)
	for i := range r.More {
		largest = max(largest, len(r.More[i].Content))
	}
	if err := c.Limits.CheckMetadata(largest); err != nil {
		return SendReply{}, err
	}
	if n.Created = s.services.Clock.Micros(); n.ID == (grid.ID{}) {
		s.services.Calls.Random(n.ID[:])
	}
	switch {
	case len(r.More) > 0:
		all := append([]Kept{{r.Users[0], n}}, r.More...)
		return SendReply{Users: len(all)}, s.addEach(ctx, all)
	case len(r.Users) > 0:
		return SendReply{Users: len(r.Users)}, s.add(ctx, &n, r.Users)
	case n.Persistent:
		return s.broadcast(ctx, &n, r.Cursor)
	}
	return s.pushToAll(ctx, &n, r.Cursor, c.User)
}

// PerTransaction returns how many notifications with content of the given size one transaction can
// store and push.
func PerTransaction(contentBytes int) int {
	return max(1, sentAtOnce*ContentBytesMax/max(contentBytes, ContentBytesMax))
}

// add notifies users, in as few transactions as possible.
func (s sender) add(ctx context.Context, n *Notification, users []grid.ID) error {
	parts := slices.Collect(slices.Chunk(users, PerTransaction(len(n.Content))))
	return call.Each(len(parts), func(i int) error {
		return s.deliver(ctx, grid.StepRequest(ctx).Part(uint32(i)), delivery{n, parts[i]})
	})
}

// addEach sends each notification to its own recipient, in one transaction.
func (s sender) addEach(ctx context.Context, all []Kept) error {
	deliveries := make([]delivery, len(all))
	for i := range all {
		if all[i].ID == (grid.ID{}) {
			s.services.Calls.Random(all[i].ID[:])
		}
		deliveries[i] = delivery{&all[i].Notification, []grid.ID{all[i].User}}
	}
	return s.deliver(ctx, grid.StepRequest(ctx).Part(0), deliveries...)
}

// delivery is a notification with its recipients.
type delivery struct {
	*Notification
	users []grid.ID
}

var errBroadcast = errors.New("an id belongs to a broadcast")

// deliver notifies users in one transaction. It skips the users who already have a notification as
// a broadcast.
func (s sender) deliver(ctx context.Context, id grid.RequestID, all ...delivery) error {
	p, ids := new(record.Plan), []grid.ID(nil)
	for _, d := range all {
		if d.Persistent {
			p.Share(broadcastsTable, record.UUID(d.ID))
			ids = append(ids, d.ID)
			for _, user := range d.users {
				Plan(p, user, d.ID)
			}
		}
	}
	p.Appends = len(all) == 1 && all[0].Persistent && len(all[0].users) == 1
	send := func(tx *outbox.Tx) error {
		if to, is := tx.Tx.(record.Appender); is && p.Appends && to.CanAppend() {
			n, user := all[0].Notification, all[0].users[0]
			err := to.Append(n.asAppend(user))
			n.notify(tx, user)
			return err
		}
		rows, err := tx.GetMany(broadcastsTable, tables.Keys(ids)...)
		if slices.ContainsFunc(rows, func(row *record.Row) bool { return row != nil }) {
			return errBroadcast
		}
		for i := 0; i < len(all) && err == nil; i++ {
			err = Add(tx, all[i].Notification, all[i].users...)
		}
		return err
	}
	err := outbox.Once(ctx, s.services, id, p, send)
	if err != errBroadcast {
		return err
	}
	from := reader{s.services.Records, s.services.Calls}
	for i, d := range all {
		if !d.Persistent {
			continue
		}
		if all[i].users, err = from.withoutBroadcast(ctx, d.ID, d.users); err != nil {
			return err
		}
	}
	ids, p.Appends = nil, false // the broadcasts have been dealt with
	return outbox.Once(ctx, s.services, id, p, send)
}

// outOfTime reports whether this request has spent longer than sendingMax on broadcasting n.
func (s sender) outOfTime(n *Notification) bool {
	return s.services.Clock.Micros()-n.Created > sendingMax.Microseconds()
}

// storeForAll stores a separate copy of a notification for every account, because some already
// have such a copy. After sendingMax it stops, and returns the last user id as the cursor.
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
