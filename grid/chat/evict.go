package chat

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// These limits apply to a channel's in-memory messages (its tail) after it was shrunk for being
	// idle, or loaded from the archive. A single message may exceed shortBytes.
	shortMessages = 16
	shortBytes    = KeepBytesMin
	// evictChannels is the number of channels in one eviction command.
	evictChannels = 256
)

// evictions is all that a slot remembers about its evicted channels. Its size is constant.
type evictions struct {
	// epoch increases whenever messages are evicted from memory or erased in the archive. Messages
	// that were read from the archive in an earlier epoch may be outdated, so the slot does not
	// load them. The epoch is 0 until the first eviction.
	epoch  uint64
	count  int64  // channels that exist only in the archive
	filter filter // Bloom filter of the evicted channels' keys
	// absent is the filter's latest false positive: a key for which the archive had no messages. A
	// command may create this channel without checking the archive again.
	absent string
}

// add records that a channel exists only in the archive.
func (e *evictions) add(key string) {
	e.count++
	e.filter, e.absent = e.filter.with(key), ""
}

// idleChannel names a channel in an eviction command, with the numbers of its latest message and
// edit. If either number has changed when the command is applied, the channel stays in memory.
type idleChannel struct {
	key           []byte
	last, changes uint64
}

// Evicted returns the number of channels that exist only in the archive. It implements
// grid.EvictingState.
func (c *Channels) Evicted() int64 { return c.evictions.count }

// MayBeEvicted reports whether the stream may have a channel that exists only in the archive. It
// implements grid.Channels.
func (c *Channels) MayBeEvicted(key []byte) bool {
	e, k := &c.evictions, pack.View(key)
	if k == e.absent || !e.filter.has(k) || checkKey(key) != nil {
		return false
	}
	_, found := c.byKey.Get(k)
	return !found
}

// Idle finds the channels that have not changed since the given time, and returns commands to evict
// or shrink them. For each one that has edits, it also returns a row with its key and latest
// revision, which the archive must store first. Idle implements grid.EvictingState.
func (c *Channels) Idle(
	members grid.Members, since int64,
) (rows []grid.ArchiveRow, evict []grid.Done) {
	var idle []idleChannel
	c.byKey.Scan(func(_ string, x *channel) bool {
		if x.used > since || x.unarchived || x.isShort() && hasMembers(members, x.key) {
			return true
		}
		idle = append(idle, idleChannel{[]byte(x.key), x.last, x.changes})
		if x.changes > 0 {
			rows = append(rows, grid.ArchiveRow{Key: x.key, Revision: x.changes})
		}
		return len(rows) < evictChannels
	})
	for some := range slices.Chunk(idle, evictChannels) {
		b := pack.AppendArray(nil, 3*len(some))
		for _, x := range some {
			b = pack.AppendUint(pack.AppendUint(pack.AppendBytes(b, x.key), x.last), x.changes)
		}
		evict = append(evict, grid.Done{Kind: kindEvict, Body: b})
	}
	return rows, evict
}

func hasMembers(m grid.Members, key string) bool { return len(m.Nodes([]byte(key), nil)) > 0 }

// isShort reports whether the channel has too few messages in memory to be worth shrinking.
func (x *channel) isShort() bool {
	return x.tail.len() == 1 || x.tail.len() <= shortMessages && x.tail.bytes <= shortBytes
}

// evict applies an eviction command: [key, last, changes, key, …]. A channel without members is
// removed from memory. A channel with members keeps only its newest few messages.
func (c *Channels) evict(t *grid.Turn, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	idle := make([]idleChannel, min(in.Array()/3, evictChannels))
	for i := range idle {
		idle[i] = idleChannel{in.Bytes(), in.Uint(), in.Uint()}
	}
	if err := in.Done(); err != nil {
		return out, err
	}
	before := c.evictions.count
	for _, was := range idle {
		x, found := c.byKey.Get(pack.View(was.key))
		switch {
		case !found || x.last != was.last || x.changes != was.changes:
		case !c.ensureArchived(x):
		case hasMembers(t.Members, x.key):
			c.shrink(c.writable(x))
		default:
			c.remove(x)
		}
	}
	return pack.AppendInt(pack.AppendArray(out, 1), c.evictions.count-before), nil
}

// ensureArchived reports whether all of a channel's messages and edits are archived. If not, it
// schedules them. A restored channel, or one written before the cluster had an archive, would
// otherwise never be archived.
func (c *Channels) ensureArchived(x *channel) bool {
	if x.messages.done >= x.last && x.changed.done >= x.changes {
		return true
	}
	x = c.writable(x)
	x.wantArchived()
	c.updateIndexes(x)
	return false
}

// shrink drops all but the newest few messages of an archived channel.
func (c *Channels) shrink(x *channel) {
	for !x.isShort() {
		c.pop(x)
		x.shrunk = true
	}
	x.tail.rows = slices.Clone(x.tail.rows) // release the long array
	c.evictions.epoch++
	c.updateIndexes(x)
}

// remove evicts an archived channel.
func (c *Channels) remove(x *channel) {
	c.senders.addTail(&x.tail, -1)
	c.sums.add(x.counted, -1)
	c.byKey.Delete(x.key)
	c.evictions.epoch++
	c.evictions.add(x.key)
}
