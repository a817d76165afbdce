package chat

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	expiryLevel = 6
	// misdatedLevel is the feature level from which a message in memory expires with any later one.
	misdatedLevel = 7
	// expiringScanMax is how many channels one kindExpiring examines.
	expiringScanMax = 64
)

// expireCommand is the body of kindExpire and kindExpiring.
//
//codec:generate command
type expireCommand struct {
	key     []byte `codec:"view"` // for the query, the last channel of the previous page
	before  int64
	through uint64
}

// Expire removes a channel's messages from memory if they were sent before a time, in Unix
// microseconds. The through argument is the last number that the archive has just deleted, or 0.
// A message is at least as old as its successors, whatever date a wrong clock has given it.
// Messages that wait for the archive stay until a later call.
func Expire(ctx context.Context, calls grid.Calls, key string, before int64, through uint64) error {
	body := appendExpireCommand(nil, expireCommand{[]byte(key), before, through})
	_, err := calls.Repeat(ctx, grid.SlotOf(key), kindExpire, body)
	return err
}

func (c *Channels) expire(t *grid.Turn, r expireCommand) error {
	if c.evictions.epoch > 0 {
		c.evictions.epoch++ // invalidate loads in progress, which may hold the deleted messages
	}
	x, found := c.byKey.Get(pack.View(r.key))
	if !found {
		return nil
	}
	x = c.writable(x)
	start := min(r.through+1, x.first())
	end := x.first() + uint64(x.expired(r.before, t.FeatureLevel))
	for x.tail.len() > 1 && x.first() < end && !x.needed() {
		c.pop(x)
		start = x.first()
	}
	x.startAt(start)
	if x.tail.len() == 1 && timeOf(x.tail.front()) < r.before {
		c.eraseLast(t, x)
	}
	c.updateIndexes(x)
	return nil
}

// expired returns how many messages at the start of the tail were sent before a time.
func (x *channel) expired(before int64, level uint64) (n int) {
	for i, stored := range x.tail.from(0) {
		if timeOf(stored) < before {
			n = i + 1
		} else if level < misdatedLevel {
			break
		}
	}
	return n
}

// startAt forgets the archived messages before seq, which must not be above x.first().
func (x *channel) startAt(seq uint64) {
	if seq == x.first() {
		x.shrunk = false // nothing is left to load
	}
	if x.oldest == 0 || seq <= x.oldest {
		return
	}
	x.oldest = seq
	if seq > x.messages.done {
		x.oldest = 0 // the next acknowledgement sets it again
	}
	expired := func(amendment []byte) bool { return seqOf(amendment) < seq }
	x.amended = slices.DeleteFunc(slices.Clone(x.amended), expired)
}

// eraseLast replaces a channel's only message in memory with a placeholder.
func (c *Channels) eraseLast(t *grid.Turn, x *channel) {
	stored := x.tail.front()
	m, err := parse(stored)
	if err != nil || m.anonymous() {
		return
	}
	x.changes++
	left := m.withoutSender(x.changes)
	c.senders.add(stored, -1)
	x.tail.set(c.gen, 0, left, t.Swap)
	if !m.Shadowed { // readers would otherwise find a gap in the numbers of the changes
		pushMessage(t, []byte(x.key), KindChanged, left)
	}
	c.finish(t, x, x.messages.wanted == x.last)
}

// timeOf returns when a valid encoded message was sent.
func timeOf(stored []byte) int64 {
	in := pack.NewCursor(stored)
	in.Array()
	in.Uint()
	return in.Int()
}

// Placeholder returns the encoding of m without its content and sender, or nil if it has neither.
func (m *Message) Placeholder() []byte {
	if m.anonymous() {
		return nil
	}
	return m.withoutSender(m.Revision)
}

// ExpiringPage lists some of a slot's channels that have old messages in memory.
//
//codec:generate reply
type ExpiringPage struct {
	Channels []ExpiringChannel
	Next     string `codec:"bytes"` // empty after the slot's last channel
}

// ExpiringChannel is a channel from which Expire would remove something.
type ExpiringChannel struct {
	Key      string `codec:"bytes"`
	Messages int64  // the old messages in memory, without placeholders
}

// Expiring returns a page of the channels that have messages in memory from before a time, in Unix
// microseconds. Pass an empty key for the first page.
func Expiring(
	ctx context.Context, calls grid.Calls, slot grid.Slot, after string, before int64,
) (ExpiringPage, error) {
	q := expireCommand{key: []byte(after), before: before}
	return call.Query[ExpiringPage](ctx, calls, slot, kindExpiring, q)
}

func (c *Channels) expiring(q expireCommand) (page ExpiringPage, _ error) {
	scanned := 0
	c.byKey.Ascend(string(q.key)+"\x00", func(key string, x *channel) bool {
		messages, placeholders := x.countBefore(q.before)
		if messages > 0 || placeholders > 0 && x.tail.len() > 1 {
			page.Channels = append(page.Channels, ExpiringChannel{key, messages})
		}
		scanned++
		if scanned == expiringScanMax {
			page.Next = key
		}
		return scanned < expiringScanMax
	})
	return page, nil
}

// countBefore counts the messages at the start of the tail that were sent before a time.
func (x *channel) countBefore(before int64) (messages, placeholders int64) {
	n := x.expired(before, misdatedLevel)
	for i, stored := range x.tail.from(0) {
		m, err := parse(stored)
		if err != nil || i == n {
			break
		}
		if m.anonymous() {
			placeholders++
		} else {
			messages++
		}
	}
	return messages, placeholders
}
