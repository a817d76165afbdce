package wal

import (
	"encoding/binary"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
)

// scratchBytesMax is the largest encoding buffer that is kept for reuse.
const scratchBytesMax = 1 << 20

// A change holds one caller's writes for a group commit: an optional range deletion, followed by
// keys to set. Each Log reuses one change for all its writes, under the Log's write lock.
type change struct {
	start, end []byte // key range [start, end) to delete; empty for no deletion
	buf        []byte // keys and values, one after the other
	ends       []int  // end offset in buf of each key and value, alternating
}

func (c *change) reset() {
	c.start = c.start[:0]
	c.end = c.end[:0]
	c.ends = c.ends[:0]
	if cap(c.buf) > scratchBytesMax {
		c.buf = nil
	}
	c.buf = c.buf[:0]
}

// mark records the end of the key or value that was just appended to buf.
func (c *change) mark() { c.ends = append(c.ends, len(c.buf)) }

// dropEntries deletes a group's entries from one index to another, inclusive.
func (c *change) dropEntries(group uint32, from, to uint64) {
	c.start = appendEntryKey(c.start[:0], group, from)
	c.end = appendEntryEnd(c.end[:0], group, to)
}

// spanFrom deletes the empty key range between an entry and the next. That changes no data. But the
// group's next sstable then starts there, so Pebble merges it with the sstables that it overlaps.
// Pebble's Compact cannot do that: it leaves files in the last level alone.
func (c *change) spanFrom(group uint32, index uint64) {
	c.start = append(appendEntryKey(c.start[:0], group, index), 0)
	c.end = appendEntryEnd(c.end[:0], group, index)
}

// setFirst records the first index of a group's log, so that recovery can distinguish deleted
// entries from lost ones.
func (c *change) setFirst(group uint32, index uint64) {
	begin := len(c.buf)
	c.buf = appendFirstKey(c.buf, group)
	c.mark()
	middle := len(c.buf)
	c.buf = append(c.buf, entryVersion, 0, 0, 0, 0)
	c.buf = binary.LittleEndian.AppendUint64(c.buf, index)
	disk.Seal(c.buf[begin:middle], c.buf[middle:])
	c.mark()
}

// sets returns the number of keys that the change writes.
func (c *change) sets() int { return len(c.ends) / 2 }

// set returns the i-th key and value.
func (c *change) set(i int) (key, value []byte) {
	begin := 0
	if i > 0 {
		begin = c.ends[2*i-1]
	}
	return c.buf[begin:c.ends[2*i]], c.buf[c.ends[2*i]:c.ends[2*i+1]]
}

// addTo adds the change's range deletion and writes to a Pebble batch.
func (c *change) addTo(b *pebble.Batch) error {
	if len(c.end) > 0 {
		if err := b.DeleteRange(c.start, c.end, nil); err != nil {
			return err
		}
	}
	for i := range c.sets() {
		key, value := c.set(i)
		if err := b.Set(key, value, nil); err != nil {
			return err
		}
	}
	return nil
}
