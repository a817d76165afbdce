package slot

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/session"
)

// Sizes summarises the contents and backlogs of one or more slots.
type Sizes struct {
	Categories []Category // two entries per feature, in the order of features.All; initially nil
	Requests   grid.Size  // clients with stored request ids and results
	Outbox     grid.Size  // messages to other slots
	// FullestRequests and FullestOutbox are the per-slot maximums of Requests and Outbox.
	FullestRequests, FullestOutbox grid.Size
	Backends                       int64 // number of connected backend sessions

	// OldestOutbox is the send time of the oldest outbox message in Unix microseconds, rounded down
	// to a second, or 0 if there is none. For a restored message it is the time of the snapshot's
	// last write.
	OldestOutbox int64
	// Unarchived is the size of the messages and edits that wait to be archived. They are also
	// counted in Categories. OldestUnarchived is the send time of the oldest such message in Unix
	// microseconds, or 0 if unknown.
	Unarchived       grid.Size
	OldestUnarchived int64
}

// Category is the size of one category of objects, named in grid.Feature.Things.
type Category struct {
	Name string
	grid.Size
	Fullest grid.Size // the highest count and size in any one slot
	Evicted int64     // objects that exist only in the archive; not included in Size
}

// add includes more slots in c, given their total size and the size of the fullest one.
func (c *Category) add(total, fullest grid.Size) {
	c.Size, c.Fullest = c.Plus(total), larger(c.Fullest, fullest)
}

// larger returns the higher count and the higher byte size of a and b.
func larger(a, b grid.Size) grid.Size {
	return grid.Size{Count: max(a.Count, b.Count), Bytes: max(a.Bytes, b.Bytes)}
}

// Bytes returns the approximate total memory use.
func (z *Sizes) Bytes() int64 {
	all := z.Requests.Bytes + z.Outbox.Bytes
	for _, t := range z.Categories {
		all += t.Bytes
	}
	return all
}

// Of returns the size of the named category of objects.
func (z *Sizes) Of(name string) grid.Size { return z.category(name).Size }

// FullestOf returns the highest count and size that the named category has in any one slot.
func (z *Sizes) FullestOf(name string) grid.Size { return z.category(name).Fullest }

// EvictedOf returns how many objects of the named category exist only in the archive.
func (z *Sizes) EvictedOf(name string) int64 { return z.category(name).Evicted }

func (z *Sizes) category(name string) Category {
	i := slices.IndexFunc(z.Categories, func(t Category) bool { return t.Name == name })
	if i < 0 {
		return Category{}
	}
	return z.Categories[i]
}

// rowBytes is the approximate memory overhead of a client's request id row.
const rowBytes = 120

// Sizes returns the sizes of the slot's contents.
func (s *Slot) Sizes() (z Sizes) {
	s.AddSizes(&z)
	return z
}

// AddSizes adds the slot's sizes to z, in time proportional to the number of outbox destinations.
// It may run concurrently with other reads, but not with Apply.
func (s *Slot) AddSizes(z *Sizes) {
	z.name()
	for i, f := range s.states {
		if f == nil {
			continue
		}
		things, parts := f.Sizes()
		z.Categories[2*i].add(things, things)
		z.Categories[2*i+1].add(parts, parts)
		if f, ok := f.(*session.Sessions); ok {
			z.Backends += f.Backends()
		}
		if f, ok := f.(grid.EvictingState); ok {
			z.Categories[2*i].Evicted += f.Evicted()
		}
		if f, ok := f.(grid.ArchivedState); ok {
			waiting, since := f.Waiting()
			z.Unarchived = z.Unarchived.Plus(waiting)
			z.OldestUnarchived = earlier(z.OldestUnarchived, since)
		}
	}
	for _, ids := range [...]grid.Size{s.requests.size(), s.lasting.size(), s.steps.size()} {
		z.Requests = z.Requests.Plus(ids)
		z.FullestRequests = larger(z.FullestRequests, ids)
	}
	outbox := grid.Size{Count: int64(s.outbox.count), Bytes: int64(s.outbox.bytes)}
	z.Outbox, z.FullestOutbox = z.Outbox.Plus(outbox), larger(z.FullestOutbox, outbox)
	s.outbox.queues.Scan(func(_ uint16, q *queue) bool {
		z.OldestOutbox = earlier(z.OldestOutbox, int64(q.messages[0].sent)*1_000_000)
		return true
	})
}

func (t *requests) size() grid.Size {
	live, evicted := int64(t.live), int64(t.evicted.count)
	return grid.Size{Count: live + evicted,
		Bytes: live*rowBytes + evicted*evictedBytes + int64(t.bytes)}
}

// diskState is a feature's state that keeps some of its data on disk.
type diskState interface {
	// DiskBytes returns the size of the data that Sizes omits because it is on disk. It is O(1),
	// and may run concurrently with queries.
	DiskBytes() int64
}

// Bytes returns the approximate size of all the slot's data, in memory and on disk. It may run
// concurrently with other reads, but not with Apply.
func (s *Slot) Bytes() int64 {
	all := s.requests.size().Bytes + s.lasting.size().Bytes + s.steps.size().Bytes +
		int64(s.outbox.bytes)
	for _, f := range s.states {
		if f == nil {
			continue
		}
		things, parts := f.Sizes()
		all += things.Bytes + parts.Bytes
		if f, ok := f.(diskState); ok {
			all += f.DiskBytes()
		}
	}
	return all
}

// name initialises z.Categories if necessary.
func (z *Sizes) name() {
	if z.Categories != nil {
		return
	}
	z.Categories = make([]Category, 0, 2*len(features.All))
	for i := range features.All {
		for _, name := range features.All[i].Things {
			z.Categories = append(z.Categories, Category{Name: name})
		}
	}
}

// Add merges o into z.
func (z *Sizes) Add(o *Sizes) {
	z.name()
	for i, t := range o.Categories {
		z.Categories[i].add(t.Size, t.Fullest)
		z.Categories[i].Evicted += t.Evicted
	}
	z.Backends += o.Backends
	z.FullestRequests = larger(z.FullestRequests, o.FullestRequests)
	z.FullestOutbox = larger(z.FullestOutbox, o.FullestOutbox)
	z.Requests, z.Outbox = z.Requests.Plus(o.Requests), z.Outbox.Plus(o.Outbox)
	z.Unarchived = z.Unarchived.Plus(o.Unarchived)
	z.OldestOutbox = earlier(z.OldestOutbox, o.OldestOutbox)
	z.OldestUnarchived = earlier(z.OldestUnarchived, o.OldestUnarchived)
}

// earlier returns the earlier of two times, treating 0 as unset.
func earlier(a, b int64) int64 {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// seconds converts a logical time from microseconds to seconds.
func seconds(stamp int64) uint32 { return uint32(stamp / 1_000_000) }
