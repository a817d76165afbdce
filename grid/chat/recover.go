package chat

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// changesAhead is a safety margin that recovery adds to a channel's revision counter. Recovery
// reads only the newest archived messages, so it can miss a recent edit of an old message. The
// margin ensures that new edits get higher revisions than any missed edit.
const changesAhead = 1 << 20

// Unarchive marks all in-memory messages as not archived, because the archive may have been
// restored to an earlier time. Call Recover afterwards to mark the messages that the archive does
// have.
func (c *Channels) Unarchive() {
	c.evictions = evictions{epoch: c.evictions.epoch} // RecoverEvicted adds the channels again
	for _, x := range c.byKey.Values() {
		before := x.first() - 1
		if x.messages.done <= before || x.messages.wanted <= before {
			continue
		}
		x = c.writable(x)
		if x.messages.done = before; x.oldest > before {
			x.oldest = 0
		}
		c.updateIndexes(x)
	}
}

// RecoverEvicted marks an archived channel as evicted, so that a restore need not load it. It
// returns false, and the caller must use Recover instead, in two cases:
//   - The channel is already in memory.
//   - The slot has never evicted a channel, so its feature level may not support eviction.
func (c *Channels) RecoverEvicted(key string) bool {
	if _, found := c.byKey.Get(key); found || c.evictions.epoch == 0 {
		return false
	}
	c.evictions.add(key)
	return true
}

// Recover merges archived messages into a restored channel, creating the channel if necessary. The
// argument named first is the number of the oldest archived message. The newest argument holds the
// most recent archived messages, in ascending order.
func (c *Channels) Recover(key string, first uint64, newest [][]byte) error {
	var last, revision uint64
	from := 0
	for i, row := range newest {
		m, err := parse(row)
		if err != nil {
			return err
		}
		if m.Seq != last+1 {
			from = i // in-memory messages must be consecutive, so start after the last gap
		}
		last, revision = m.Seq, max(revision, m.Revision)
	}
	x, found := c.byKey.Get(key)
	if !found {
		x = &channel{gen: c.gen, key: key, keep: TailBytes}
	}
	x = c.writable(x)
	c.senders.addTail(&x.tail, -1)
	defer c.senders.addTail(&x.tail, 1)
	x.changes = max(x.changes, revision) + changesAhead
	if x.last < last {
		x.last, x.oldest, x.amended, x.shrunk = last, first, nil, false
		x.tail = tail{gen: c.gen}
		for _, row := range newest[from:] {
			x.tail.push(c.gen, row)
		}
		x.messages = progress{last, last}
		x.changed = progress{x.changes, x.changes}
	} else {
		for _, row := range newest {
			if err := c.mergeTail(x, row); err != nil {
				return err
			}
		}
	}
	c.byKey.Set(key, x)
	c.updateIndexes(x)
	return nil
}

const kindRecover grid.Kind = 0x049c

const recoverLevel = 8

//codec:generate command
type recoverCommand struct {
	key    string `codec:"bytes"`
	first  uint64
	newest [][]byte
}

// RecoverRunning does the work of Channels.RecoverEvicted and Channels.Recover in a running
// cluster.
func RecoverRunning(
	ctx context.Context, calls grid.Calls, key string, first uint64, newest [][]byte,
) error {
	_, err := calls.Repeat(ctx, grid.SlotOf([]byte(key)), kindRecover,
		appendRecoverCommand(nil, recoverCommand{key, first, newest}))
	return err
}

func (c *Channels) recover(_ *grid.Turn, r recoverCommand) error {
	for _, row := range r.newest { // first, because a command that fails must change nothing
		if _, err := parse(row); err != nil {
			return fault.New(fault.InvalidArgument, "an archived message is invalid")
		}
	}
	if len(r.newest) == 0 || c.RecoverEvicted(r.key) {
		return nil
	}
	return c.Recover(r.key, r.first, r.newest)
}

// mergeTail merges an archived message into its in-memory copy. It marks the message as archived,
// unless the in-memory copy has a later revision.
func (c *Channels) mergeTail(x *channel, row []byte) error {
	m, err := parse(row)
	if err != nil || m.Seq < x.first() || m.Seq > x.last {
		return err
	}
	at := int(m.Seq - x.first())
	if m.Seq == x.messages.done+1 && m.Revision >= revisionOf(x.tail.at(at)) {
		x.messages.done, x.oldest = m.Seq, cmp.Or(x.oldest, x.first())
	}
	merged, changed, err := Merge(x.tail.at(at), row)
	if err == nil && changed {
		x.tail.set(c.gen, at, merged, nil)
	}
	return err
}

// Archived returns the messages in memory that belong in the archive, with their edits applied.
func (c *Channels) Archived() (rows []grid.ArchiveRow) {
	for _, x := range c.byKey.Values() {
		for i, message := range x.tail.from(0) {
			if seq := x.first() + uint64(i); seq <= x.messages.wanted {
				rows = append(rows, grid.ArchiveRow{
					Key: x.key, Seq: seq, Revision: revisionOf(message), Message: message})
			}
		}
	}
	return rows
}
