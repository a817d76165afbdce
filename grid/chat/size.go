package chat

import "github.com/thronggrid/throng/grid"

// Approximate memory overhead of a channel and a message in bytes, excluding keys and content.
const (
	channelBytes = 400
	messageBytes = 24 // one slice header per in-memory message
)

// usage is one channel's contribution to the size metrics.
type usage struct {
	// The number of the channel's recent messages, and an upper bound on their memory use.
	messages, bytes       uint32
	waiting, waitingBytes uint32 // count and size of unarchived messages and edits
}

// sums holds the total message counts and sizes of all channels in a slot.
type sums struct{ messages, bytes, waiting, waitingBytes int64 }

// count updates the slot's size totals with a channel's current sizes.
func (c *Channels) count(x *channel) {
	c.sums.add(x.counted, -1)
	x.counted = x.usage()
	c.sums.add(x.counted, 1)
}

func (s *sums) add(p usage, times int64) {
	s.messages += times * int64(p.messages)
	s.bytes += times * int64(p.bytes)
	s.waiting += times * int64(p.waiting)
	s.waitingBytes += times * int64(p.waitingBytes)
}

func (x *channel) usage() usage {
	n := uint32(x.tail.len())
	p := usage{messages: n, bytes: uint32(min(x.tail.bytes, x.keep+spillBytes)) +
		min(n, spillMessages)*messageBytes}
	if x.messages.pending() {
		p.waiting += uint32(x.messages.wanted + 1 - x.firstUnarchived())
	}
	if x.changed.pending() {
		p.waiting += uint32(min(x.changed.wanted-x.changed.done, uint64(n)))
	}
	p.waitingBytes = uint32(uint64(p.waiting) * uint64(x.tail.bytes) / uint64(max(n, 1)))
	return p
}

// firstUnarchived returns the number of the next message to archive.
func (x *channel) firstUnarchived() uint64 { return max(x.messages.done+1, x.first()) }

// Sizes returns the count and memory use of the channels and their in-memory messages. It is O(1),
// and may run concurrently with queries.
func (c *Channels) Sizes() (channels, messages grid.Size) {
	n, t := int64(c.byKey.Len()), &c.sums
	return grid.Size{Count: n, Bytes: n*channelBytes + int64(len(c.evictions.filter))},
		grid.Size{Count: t.messages, Bytes: t.bytes}
}

// waitingScanMax is how many channels Channels.Waiting samples to find the oldest unarchived
// message.
const waitingScanMax = 16

// Waiting returns the count and approximate size of the unarchived messages and edits. It also
// returns the logical time of the oldest unarchived message, or 0 if there is none. That time is
// estimated from the few channels that are next in line for archiving, since they have waited
// longest.
func (c *Channels) Waiting() (waiting grid.Size, since int64) {
	left := waitingScanMax
	c.scanUnarchived(func(x *channel) bool {
		if at := x.waitsSince(); at != 0 && (since == 0 || at < since) {
			since = at
		}
		left--
		return left > 0
	})
	return grid.Size{Count: c.sums.waiting, Bytes: c.sums.waitingBytes}, since
}

// waitsSince returns the time of the oldest unarchived message, or 0 if there is none.
func (x *channel) waitsSince() int64 {
	if !x.messages.pending() {
		return 0
	}
	m, err := parse(x.tail.at(int(x.firstUnarchived() - x.first())))
	if err != nil {
		return 0 // unreachable: Decode validated the message
	}
	return m.Time
}
