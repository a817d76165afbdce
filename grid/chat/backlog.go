package chat

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
)

// Pending reports whether any messages, edits or removals are waiting to be archived. It is O(1).
func (c *Channels) Pending() bool { return c.unarchived.Len() > 0 }

// ToArchive returns the messages and edits that need archiving. It also returns the encoded
// acknowledgement commands to commit once the archive has stored them. See Backlog.
func (c *Channels) ToArchive(bytesMax int) (rows []grid.ArchiveRow, done []grid.Done) {
	rows, requests := c.Backlog(bytesMax)
	for _, r := range requests {
		done = append(done, grid.Done{Kind: KindArchived, Body: appendArchivedRequest(nil, r)})
	}
	return rows, done
}

// Backlog returns the messages and edits that need archiving, as archive rows. It also returns
// acknowledgements, which the caller commits in order as KindArchived commands once the rows are
// stored. Channels are served round-robin. The rows total about bytesMax bytes, but the result is
// never empty while Pending is true.
//
// Backlog may run concurrently with queries. The returned data is never modified.
func (c *Channels) Backlog(bytesMax int) (rows []grid.ArchiveRow, done []ArchivedRequest) {
	b := backlog{left: bytesMax}
	c.scanUnarchived(b.channel)
	return b.rows, b.done
}

// scanUnarchived calls f for each channel with something to archive, until f returns false. It
// starts after the channel that was archived last, and wraps around.
func (c *Channels) scanUnarchived(f func(*channel) bool) {
	more := true
	visit := func(key string) bool {
		x, _ := c.byKey.Get(key)
		more = f(x)
		return more
	}
	from := c.lastArchived + "\x00"
	c.unarchived.Ascend(from, visit)
	if more {
		c.unarchived.Ascend("", func(key string) bool { return key < from && visit(key) })
	}
}

// backlog collects a batch of messages and edits to archive, up to a size limit.
type backlog struct {
	left int
	rows []grid.ArchiveRow
	done []ArchivedRequest
}

// row adds a message to the archive batch. It returns false if the message would exceed the batch's
// size limit.
func (b *backlog) row(x *channel, seq, revision uint64, message []byte) bool {
	if len(b.rows) > 0 && len(message) > b.left {
		return false
	}
	b.left -= len(message)
	b.rows = append(b.rows,
		grid.ArchiveRow{Key: x.key, Seq: seq, Revision: revision, Message: message})
	return true
}

// channel adds a channel's unarchived messages and edits to the archive batch, and reports whether
// they all fit. Edits of already archived messages are added first. New messages follow, with any
// edits already applied.
func (b *backlog) channel(x *channel) bool {
	ack := ArchivedRequest{Key: x.key, Seq: x.messages.done, Change: x.changed.done}
	before := ack
	all := b.changes(x, &ack) && b.messages(x, &ack)
	if all || ack != before {
		b.done = append(b.done, ack)
	}
	return all
}

// changes adds a channel's edits of already archived messages to the archive batch. It reports
// whether all the edits fit.
func (b *backlog) changes(x *channel, ack *ArchivedRequest) bool {
	if !x.changed.pending() {
		return true
	}
	for _, r := range x.changedRows() {
		if !b.row(x, r.Seq, r.Revision, r.Message) {
			return false
		}
		ack.Change = r.Revision
	}
	// The remaining edits apply to messages that are not archived yet. Archiving those messages
	// will store the edits too, so the edits can be acknowledged now.
	ack.Change = x.changes
	return true
}

// changedRows returns the messages that were edited or removed after being archived, in order of
// revision.
func (x *channel) changedRows() (rows []grid.ArchiveRow) {
	for i, m := range x.tail.from(0) {
		seq := x.first() + uint64(i)
		if seq > x.messages.done {
			break
		}
		if revision := revisionOf(m); revision > x.changed.done {
			rows = append(rows, grid.ArchiveRow{Seq: seq, Revision: revision, Message: m})
		}
	}
	for _, a := range x.amended {
		if m, err := parse(a); err == nil { // cannot fail: stored edits were already validated
			rows = append(rows, grid.ArchiveRow{Seq: m.Seq, Revision: m.Revision, Message: a})
		}
	}
	slices.SortFunc(rows, func(a, b grid.ArchiveRow) int {
		return cmp.Compare(a.Revision, b.Revision)
	})
	return rows
}

// messages adds a channel's unarchived messages to the archive batch, and reports whether they all
// fit.
func (b *backlog) messages(x *channel, ack *ArchivedRequest) bool {
	from := x.firstUnarchived()
	if from > x.messages.wanted {
		return true
	}
	for i, message := range x.tail.from(int(from - x.first())) {
		seq := x.first() + uint64(i)
		if seq > x.messages.wanted {
			break
		}
		if !b.row(x, seq, revisionOf(message), message) {
			return false
		}
		ack.Seq = seq
	}
	return true
}
