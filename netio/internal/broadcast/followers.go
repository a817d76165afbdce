package broadcast

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// Clients can follow users through the node's follow.Tracker instead of subscribing
// to their status streams. The tracker's pushes and replies reach each loop through one queue,
// which keeps them in order.

// delivery is a push or a reply from the follow.Tracker to connections of one event loop. It is
// reused with its buffers, through FanOut.spareDeliveries.
type delivery struct {
	conns  []uint64
	served int // conns[:served] have been served
	bytes  int // the amount counted in FanOut.deliveryBytes

	done  func([]byte, error) // answers a request; nil for a push
	reply []byte
	err   error

	kind         grid.Kind
	key, frame   []byte
	to           grid.Audience
	translated   []byte // the memory of translations
	translations []translation
}

// newDelivery returns an empty delivery to the given connections.
func (f *FanOut) newDelivery(to ...uint64) *delivery {
	d, _ := f.spareDeliveries.Get().(*delivery)
	if d == nil {
		d = new(delivery)
	}
	*d = delivery{conns: append(d.conns[:0], to...), key: d.key[:0], frame: d.frame[:0],
		to: d.to[:0], translated: d.translated[:0], translations: d.translations[:0]}
	return d
}

// deliveriesTurn limits the recipients that an event loop serves per iteration. Each recipient
// needs an output buffer, so the limit is below the size of the loop's buffer pool.
const deliveriesTurn = 192

// deliveryOverhead is the approximate size of a delivery without its recipients and content.
const deliveryOverhead = 256

// TrackFollows starts the node's follow.Tracker, which runs until ctx ends. Call it before the
// first connection or push.
func (f *FanOut) TrackFollows(ctx context.Context, shards grid.Shards, loops int) {
	f.Follows = follow.New(shards.Open, followGateway{f}, loops, clock.Real())
	f.background.Go(func() { f.Follows.Run(ctx) })
}

// followGateway implements follow.Gateway.
type followGateway struct{ *FanOut }

func (f followGateway) Congested() bool { return f.deliveryBytes.Load() > PendingBytesMax }

func (f followGateway) Send(
	all []uint64, key []byte, to grid.Audience, kind grid.Kind, body []byte,
) {
	all = recipients(all, kind)
	for len(all) > 0 {
		loop, n := conns.LoopOfNumber(all[0]), 1
		for n < len(all) && conns.LoopOfNumber(all[n]) == loop {
			n++
		}
		d := f.newDelivery(all[:n]...)
		d.kind, d.key, d.to = kind, append(d.key, key...), append(d.to, to...)
		d.frame = conns.AppendPush(d.frame, kind, body)
		f.loops[loop].Load().enqueueDelivery(d)
		all = all[n:]
	}
}

// FollowUsers serves follow.KindFollow. The callback runs on the loop, unless k has closed.
func (l *Loop) FollowUsers(k *Member, users follow.Users, done func([]byte, error)) {
	d := l.fan.newDelivery(k.Number())
	l.fan.Follows.Follow(k.Number(), users, func(reply []byte, err error) {
		d.done, d.reply, d.err = done, reply, err
		l.enqueueDelivery(d)
	})
}

// UnfollowUsers serves follow.KindUnfollow. The callback runs on the loop, unless k has closed.
func (l *Loop) UnfollowUsers(k *Member, users follow.Users, done func([]byte, error)) {
	d := l.fan.newDelivery(k.Number())
	d.done = func([]byte, error) {
		joined := slices.DeleteFunc(users, func(user grid.ID) bool {
			return !l.IsIn(k, grid.StatusKey(nil, user))
		})
		done(joined.Append(pack.AppendArray(nil, len(joined))), nil)
	}
	l.fan.Follows.Unfollow(k.Number(), users, func() { l.enqueueDelivery(d) })
}

// EndFollow makes k unfollow a user, if key is a user's status stream.
func (l *Loop) EndFollow(k *Member, key []byte) {
	if grid.StreamKind(key[0]) == grid.StreamStatus {
		l.fan.Follows.Unfollow(k.Number(), follow.Users{grid.ID(key[1:])}, func() {})
	}
}

func (l *Loop) enqueueDelivery(d *delivery) {
	l.Inbox.Lock()
	defer l.Inbox.Unlock()
	if !l.Inbox.Closed {
		d.bytes = deliveryOverhead + 8*len(d.conns) + len(d.frame) + len(d.reply)
		l.fan.deliveryBytes.Add(int64(d.bytes))
		l.queue.deliveries = append(l.queue.deliveries, d)
		l.PostTurn()
	}
}

// deliverSome serves up to deliveriesTurn recipients of the tracker's pushes and replies.
func (l *Loop) deliverSome() {
	for n := 0; n < deliveriesTurn && len(l.deliveries) > 0; n++ {
		d := l.deliveries[0]
		follower := d.conns[d.served]
		k := l.Find(follower &^ follow.Stored)
		d.served++
		last := d.served == len(d.conns)
		if last {
			l.deliveries[0], l.deliveries = nil, l.deliveries[1:]
			l.fan.deliveryBytes.Add(-int64(d.bytes))
		}
		switch {
		case k == nil:
		case d.done != nil:
			d.done(d.reply, d.err)
		case k.State != conns.Open || !d.isFor(l, memberOf(k), follower):
		case k.Protocol() == nil:
			k.Push(d.kind, d.frame[wire.HeadBytes:])
		default:
			k.PushTranslated(d.in(k.Protocol()))
		}
		if last {
			l.fan.spareDeliveries.Put(d)
		}
	}
}

// isFor reports whether k, which the tracker knows by the given number, should receive the push.
func (d *delivery) isFor(l *Loop, k *Member, follower uint64) bool {
	if follower&follow.Stored != 0 {
		return l.IsIn(k, d.key) // the follow may just have ended
	}
	if d.kind != presence.KindChanged && l.IsIn(k, d.key) { // the broadcast delivers it
		return false
	}
	return len(d.to) == 0 || d.to.Has(&grid.Listener{Session: k.Session, User: k.User})
}

// The in method returns the push encoded for protocol p, translating it on first use.
func (d *delivery) in(p conns.Protocol) []byte {
	for _, t := range d.translations {
		if t.protocol == p {
			return t.messages
		}
	}
	from := len(d.translated)
	d.translated = conns.Translate(d.translated, p, d.frame)
	message := d.translated[from:]
	d.translations = append(d.translations, translation{protocol: p, messages: message})
	return message
}
