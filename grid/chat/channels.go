package chat

import (
	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
)

// Channels is the state of all channels of one slot.
type Channels struct {
	gen       uint64 // the current copy-on-write generation; Clone increments it
	byKey     btree.Map[string, *channel]
	evictions evictions

	// The remaining fields are not stored in snapshots. All except lastArchived are derived from
	// the channels. lastArchived is safe to lose, because it only picks the channel to archive
	// first.
	unarchived   btree.Set[string] // the keys of channels with something to archive
	lastArchived string            // the key of the channel that was last archived
	sums         sums              // total size of all channels
	senders      senders
}

// channel is the state of one chat channel. It always holds at least one message, and channel.last
// is the newest message's number. Data shared with a clone is never modified.
type channel struct {
	gen     uint64 // the Channels generation that may modify this in place; others must copy it
	key     string
	last    uint64
	tail    tail
	keep    int    // bytes of recent messages to keep in memory; set by each send
	changes uint64 // number of message updates and removals so far
	// shrunk is set if the channel dropped older messages from memory because it was idle. Editing
	// one of those messages loads them again.
	shrunk bool
	// used is the logical time of the latest change or load. It only helps the leader to choose
	// idle channels, so it is not stored in snapshots and Apply must not read it.
	used int64

	messages progress // how far new messages have been archived
	changed  progress // how far updates and removals have been archived
	oldest   uint64   // the lowest archived message number, or 0
	// amended holds the pending edits and removals of messages that exist only in the archive.
	// These are called amendments. The slice is ordered by revision, and never modified in place.
	amended    [][]byte
	unarchived bool  // whether the channel is listed in Channels.unarchived
	counted    usage // this channel's current contribution to the slot's size totals
}

// progress tracks the archiving of a channel's messages, or of its edits. All numbers up to
// progress.wanted should be archived. All numbers up to progress.done have been archived or
// skipped.
type progress struct{ wanted, done uint64 }

func (m progress) pending() bool { return m.wanted > m.done }

// New returns the state of a slot without channels.
func New() *Channels { return &Channels{gen: 1} }

// Len returns the number of channels in memory.
func (c *Channels) Len() int { return c.byKey.Len() }

// Clone returns an immutable copy of the slot's channels in constant time. The copy supports only
// Encode, which may run on any goroutine while the original changes. Afterwards, the original
// copies shared data before modifying it. The caller must have exclusive access to c.
func (c *Channels) Clone() *Channels {
	frozen := &Channels{gen: c.gen, byKey: *c.byKey.Copy(), evictions: c.evictions}
	c.gen++
	return frozen
}

// writable returns a version of the channel that is safe to modify. If x is shared with a clone, it
// is replaced with a copy.
func (c *Channels) writable(x *channel) *channel {
	if x.gen == c.gen {
		return x
	}
	y := *x
	y.gen = c.gen
	c.byKey.Set(y.key, &y)
	return &y
}

// first returns the number of the oldest message that the channel still holds in its tail.
func (x *channel) first() uint64 { return x.last - uint64(x.tail.len()) + 1 }

// wantArchived schedules all of the channel's messages, edits and removals for archiving.
func (x *channel) wantArchived() { x.messages.wanted, x.changed.wanted = x.last, x.changes }

// needed reports whether the channel must keep its oldest message, because that message or an edit
// of it is waiting to be archived.
func (x *channel) needed() bool {
	if seq := x.first(); seq > x.messages.done {
		return seq <= x.messages.wanted
	}
	if !x.changed.pending() {
		return false
	}
	revision := revisionOf(x.tail.front())
	return revision > x.changed.done && revision <= x.changed.wanted
}

// trim drops a channel's oldest messages from memory until the channel is within its size limits.
// Messages that are waiting to be archived are moved to disk instead. Set force if the cluster has
// no archive; unarchived messages are then dropped too, and are lost.
func (c *Channels) trim(t *grid.Turn, x *channel, force bool) {
	for n := x.tail.len(); n > 1 && (n > TailMessages || x.tail.bytes > x.keep); n-- {
		x.shrunk = false // the channel is back at its size limit
		if x.needed() {
			if !force {
				x.tail.spill(c.gen, x.keep, t.Swap)
				return
			}
			x.messages.done = max(x.messages.done, x.first())
		}
		c.pop(x)
	}
}

// pop drops a channel's oldest message from memory.
func (c *Channels) pop(x *channel) {
	c.senders.add(x.tail.front(), -1)
	x.tail.pop(c.gen)
}

// updateIndexes updates the slot's size totals and its set of unarchived channels, after a channel
// has changed.
func (c *Channels) updateIndexes(x *channel) {
	c.count(x)
	unarchived := x.messages.pending() || x.changed.pending()
	if unarchived == x.unarchived {
		return
	}
	x.unarchived = unarchived
	if unarchived {
		c.unarchived.Insert(x.key)
	} else {
		c.unarchived.Delete(x.key)
	}
}
