package chat

import (
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// SenderOf returns the sender of a valid encoded message.
func SenderOf(stored []byte) (sender grid.ID) {
	in := pack.NewCursor(stored)
	in.Array()
	in.Uint()
	in.Int()
	in.Uint()
	copy(sender[:], in.Bytes())
	return sender
}

// withoutSender encodes a placeholder for m: a removed message with only its number, time,
// revision and imported id.
func (m *Message) withoutSender(revision uint64) []byte {
	return (&Message{Seq: m.Seq, Time: m.Time, Revision: revision, Removed: true,
		ImportedID: m.ImportedID}).encode()
}

// DeleteSender returns an anonymous placeholder for an archived message whose sender was deleted.
// The gone callback reports whether a user was deleted. If the sender still exists, the result is
// nil.
func DeleteSender(stored []byte, gone func(grid.ID) bool) ([]byte, error) {
	if !gone(SenderOf(stored)) {
		return nil, nil
	}
	m, err := parse(stored)
	if err != nil {
		return nil, fmt.Errorf("stored archive row: %w", err)
	}
	return m.withoutSender(m.Revision), nil
}

func (x *channel) has(sender grid.ID) bool {
	for _, m := range x.tail.from(0) {
		if SenderOf(m) == sender {
			return true
		}
	}
	return false
}

// HasUser reports whether any in-memory message was sent by the user. It implements
// grid.PersonalState.
func (c *Channels) HasUser(user grid.ID) bool { return c.senders[user] > 0 }

// DeleteUser erases the content and sender of the user's in-memory messages. It implements
// grid.PersonalState.
func (c *Channels) DeleteUser(t *grid.Turn, user grid.ID) {
	if c.evictions.epoch > 0 {
		c.evictions.epoch++ // invalidate loads in progress, which may hold the user's messages
	}
	if !c.HasUser(user) {
		return
	}
	for _, x := range c.byKey.Values() {
		if !x.has(user) {
			continue
		}
		// The caller does not tell us whether the cluster has an archive. Assume that it has one if
		// the channel's latest message was scheduled for archiving.
		archive := x.messages.wanted == x.last
		x = c.writable(x)
		for i, stored := range x.tail.from(0) {
			if SenderOf(stored) != user {
				continue
			}
			m, err := parse(stored)
			if err != nil {
				continue // unreachable: a channel holds only valid messages
			}
			x.changes++
			left := m.withoutSender(x.changes)
			c.senders.add(stored, -1)
			x.tail.set(c.gen, i, left, t.Swap)
			// A shadow-banned sender's message needs no push, because other players already see it
			// as removed.
			if !m.Shadowed {
				pushMessage(t, []byte(x.key), KindChanged, left)
			}
		}
		c.finish(t, x, archive)
	}
}
