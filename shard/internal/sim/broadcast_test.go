package sim

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// announcer sends, deletes and withdraws notifications, and retries each request until it succeeds. Each of its
// accounts must list exactly the notifications that were sent since the account was created, in order.
type announcer struct {
	slotCalls
	readers []*inboxModel
}

// inboxModel holds the notifications that one account should have.
type inboxModel struct {
	user        grid.ID
	all, unread []grid.ID // unread are the notifications after the cursor
	cursor      []byte
}

func (m *inboxModel) add(id grid.ID) { m.all, m.unread = append(m.all, id), append(m.unread, id) }

func (m *inboxModel) remove(id grid.ID) {
	same := func(other grid.ID) bool { return other == id }
	m.all, m.unread = slices.DeleteFunc(m.all, same), slices.DeleteFunc(m.unread, same)
}

// announce sends notifications while faults are injected, and then checks each recipient's inbox.
func (w *world) announce() {
	a := &announcer{client: w.newClient(97, newNumbers(97))}
	services := w.services(a.client)
	services.Calls = a
	for _, op := range notification.Feature.Ops(services) {
		a.ops[op.Kind] = op
	}
	for n := 0; w.faulty() && w.failed() == nil; n++ {
		if n == 0 || n == 3 {
			a.register()
		}
		a.act(grid.ID{0xb0, byte(n >> 8), byte(n)})
		time.Sleep(between(a.rand, 0, 2*time.Second))
	}
	for _, m := range a.readers {
		a.expect(m.user, nil, m.all)
	}
}

// Query implements grid.Calls. A broadcast queries every slot, which would dominate the simulation, so slots without
// one of the announcer's accounts are treated as empty.
func (a *announcer) Query(ctx context.Context, s grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	if !slices.ContainsFunc(a.readers, func(m *inboxModel) bool { return grid.SlotOf(m.user[:]) == s }) {
		return account.New().Query(kind, body, nil)
	}
	return a.slotCalls.Query(ctx, s, kind, body)
}

// retry calls f until it succeeds or the run has failed.
func (a *announcer) retry(f func() error) {
	for err := f(); err != nil && a.w.failed() == nil; err = f() {
		a.w.failIf(!transient(err) || a.w.sinceHealed() > 2*healWithin, "notifications: %v", err)
		time.Sleep(200 * time.Millisecond)
	}
}

// register creates an account. It waits before and afterwards, so that every broadcast is clearly older or newer than
// the account, whichever node stamps it.
func (a *announcer) register() {
	id := account.Identity{Provider: account.Custom, ID: fmt.Sprint("reader-", len(a.readers))}
	lastBroadcast := time.Now()
	time.Sleep(a.w.apart())
	a.awaitNodeTimes(lastBroadcast)
	a.retry(func() error {
		accounts := account.Client{Calls: a.slotCalls}
		_, _, err := accounts.Login(context.Background(), account.Registration{Identity: id, Name: id.ID}, true)
		return err
	})
	time.Sleep(a.w.apart())
	a.readers = append(a.readers, &inboxModel{user: id.User()})
}

// awaitNodeTimes waits until the time of every running node has passed t. A node whose machine has slept is behind by
// the length of its sleep, until a majority confirms its system clock.
func (a *announcer) awaitNodeTimes(t time.Time) {
	behind := func(n *node) bool {
		l := n.process()
		if l == nil {
			return false
		}
		// Reading the clock of a sleeping node would let its time follow in small steps.
		isPaused := l.still.held() != nil
		return isPaused || l.clock.Micros() <= t.UnixMicro()
	}
	for slices.ContainsFunc(a.w.nodes, behind) && a.w.failed() == nil {
		a.w.failIf(a.w.sinceHealed() > 2*healWithin, "a node's time has not reached %v", t)
		time.Sleep(200 * time.Millisecond)
	}
}

// execute runs a notification operation until it succeeds, and returns the reply.
func (a *announcer) execute(kind grid.Kind, r request) (reply []byte) {
	op := a.ops[kind]
	a.w.count(op.Name, 1)
	a.retry(func() (err error) {
		in := pack.NewCursor(r.Append(nil))
		if op.Serve != nil {
			reply, err = op.Serve(context.Background(), new(a.caller), &in, r.Fields(), nil)
			return err
		}
		_, body, err := op.Accept(&a.caller, &in, r.Fields(), nil)
		if err != nil {
			return err
		}
		return a.w.records.Update(context.Background(), func(tx record.Tx) (err error) {
			reply, err = op.Commit(tx, time.Now().UnixMicro(), body, nil)
			return err
		})
	})
	return reply
}

// act broadcasts a notification, and performs one more random operation, such as a retry or a deletion. It then checks
// one account's unread notifications.
func (a *announcer) act(id grid.ID) {
	send := &notification.SendRequest{
		Notification: notification.Notification{ID: id, Subject: "news", Content: "{}", Code: 1, Persistent: true}}
	a.execute(notification.KindSend, send)
	for _, m := range a.readers {
		m.add(id)
	}
	m := a.readers[a.rand.IntN(len(a.readers))]
	switch a.rand.IntN(4) {
	case 0: // as if the reply had been lost
		a.execute(notification.KindSend, send)
	case 1:
		send.Users, send.Notification.ID[0] = []grid.ID{m.user}, 0xb1
		a.execute(notification.KindSend, send)
		m.add(send.Notification.ID)
	case 2:
		id = m.all[a.rand.IntN(len(m.all))]
		a.execute(notification.KindDelete, &notification.DeleteRequest{User: m.user, IDs: []grid.ID{id}})
		m.remove(id)
	case 3:
		a.execute(notification.KindWithdraw, &notification.WithdrawRequest{ID: id})
		for _, m := range a.readers {
			m.remove(id)
		}
	}
	m.cursor, m.unread = a.expect(m.user, m.cursor, m.unread), nil
}

// expect checks a user's notifications after a cursor, and returns the next cursor.
func (a *announcer) expect(user grid.ID, cursor []byte, want []grid.ID) []byte {
	const limit = 3
	var got []grid.ID
	for more := true; more; {
		reply := a.execute(notification.KindList, &notification.ListRequest{User: user, Limit: limit, Cursor: cursor})
		page, err := notification.List.Decode(new(pack.NewCursor(reply)))
		a.w.failIf(err != nil, "decode notifications: %v", err)
		for _, n := range page.Notifications {
			got = append(got, n.ID)
		}
		cursor, more = page.Next, len(page.Notifications) == limit
	}
	a.w.failIf(!slices.Equal(got, want), "%v lists the wrong notifications: %v, want %v", user, got, want)
	return cursor
}
