package paged

import (
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/core/swap"
)

// stepBytes is roughly how much one call of SwapIdle writes.
const stepBytes = 4 * pageBytes

// outdatedSweepsMax is how many sweeps a page may keep the old row of an entry that has changed and
// stays in memory. The row may have data that was deleted.
const outdatedSweepsMax = 20

// Sweep is one of a series of passes that move idle entries to disk.
type Sweep struct {
	Disk   swap.Disk
	Number uint32 // differs from the previous sweep's number
	Idle   uint32 // how many sweeps after its last use an entry moves to disk
}

// SwapIdle does a small part of a sweep, and reports whether it must be called again. If the disk
// is full, the entries stay in memory.
func (m *Map[V, C]) SwapIdle(s Sweep) (more bool) {
	if m.sweep != s.Number {
		m.sweep, m.now, m.resume = s.Number, m.now+1, ""
	}
	m.keepLoaded()
	var c change
	from := m.resume
	m.resume = ""
	m.entries.Ascend(from, func(key string, e *entry[V]) bool {
		isIdle := e.deleted || m.now-e.used.Load() >= s.Idle
		if !isIdle && !m.isLongOutdated(e) {
			return true
		}
		more = c.bytes >= stepBytes || !m.add(&c, key, e, isIdle)
		if more {
			m.resume = key
		}
		return !more
	})
	return m.commit(s.Disk, &c) && more
}

func (m *Map[V, C]) isLongOutdated(e *entry[V]) bool {
	return e.changedAt != 0 && m.now+1-e.changedAt >= outdatedSweepsMax
}

// SwapAll moves all entries to disk, if disk is not nil.
func (m *Map[V, C]) SwapAll(disk swap.Disk) {
	for m.resume = ""; disk != nil && m.SwapIdle(Sweep{Disk: disk, Number: m.sweep}); {
		continue
	}
}

// Maintain calls f, which may change the given entry. If the entry was swapped out, it returns to
// the disk at once, so that background work on many idle entries does not fill the memory.
func (m *Map[V, C]) Maintain(disk swap.Disk, key string, f func()) {
	_, inUse := m.entries.Get(key)
	f()
	if e, found := m.entries.Get(key); found && !inUse && disk != nil {
		var c change
		m.add(&c, key, e, true)
		m.commit(disk, &c)
	}
}

// keepLoaded turns the entries that readers have loaded into ordinary entries in memory.
func (m *Map[V, C]) keepLoaded() {
	if m.disk == nil {
		return
	}
	d := m.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	for key, l := range d.loaded {
		_, inMemory := m.entries.Get(key)
		if _, p := d.pageOf(key); p == l.page && l.entry != nil && !inMemory {
			d.usage.Count--
			d.usage.Freed -= m.codec.Size(l.entry.value)
			m.entries.Set(key, l.entry)
		}
	}
	d.loaded = nil
}

// change collects the entries that move from memory to one page.
type change struct {
	first string   // the page's first key
	page  *page    // nil if the map has no pages
	keys  []string // sorted; includes the keys of deleted entries
	stay  []string // the keys that only lose their old rows, and stay in memory
	rows  []row
	bytes int
	freed int64
}

// add adds an entry to the pending page write c. For an entry that must stay in memory, it at most
// removes the old row. It returns false if the entry belongs to another page.
func (m *Map[V, C]) add(c *change, key string, e *entry[V], isIdle bool) bool {
	if m.disk != nil {
		first, p := m.disk.pageOf(key)
		if len(c.keys) > 0 && p != c.page {
			return false
		}
		c.first, c.page = first, p
	}
	var data []byte
	var tags []Tag
	moves := false
	if isIdle && !e.deleted {
		data, tags, moves = m.codec.Encode(key, e.value)
	}
	switch {
	case e.deleted:
	case moves:
		r := newRow(key, data, tags)
		c.rows = append(c.rows, r)
		c.bytes += r.size()
		c.freed += m.codec.Size(e.value)
	case m.isLongOutdated(e):
		c.stay = append(c.stay, key)
	default:
		return true
	}
	c.keys = append(c.keys, key)
	return true
}

// merged returns the rows of the page after the change.
func (c *change) merged() []row {
	rows := slices.Clone(c.rows)
	if c.page != nil {
		for _, r := range c.page.read() {
			if _, replaced := slices.BinarySearch(c.keys, r.key); !replaced {
				rows = append(rows, r)
			}
		}
	}
	slices.SortFunc(rows, func(a, b row) int { return strings.Compare(a.key, b.key) })
	return rows
}

// commit rewrites a page. If the disk is full, it changes nothing and returns false.
func (m *Map[V, C]) commit(disk swap.Disk, c *change) bool {
	if len(c.keys) == 0 {
		return true
	}
	parts := split(c.merged())
	pages := make([]*page, len(parts))
	for i, rows := range parts {
		if pages[i] = writePage(disk, rows); pages[i] == nil {
			return false
		}
	}
	if m.disk == nil {
		m.disk = new(swapped[V])
	} else {
		m.disk.pages.Delete(c.first)
		m.disk.usage.Index -= c.page.memory()
	}
	d := m.disk
	for i, p := range pages {
		d.pages.Set(strings.Clone(parts[i][0].key), p)
		d.usage.Index += p.memory()
	}
	d.usage.Count += int64(len(c.rows))
	d.usage.Freed += c.freed
	for _, key := range c.keys {
		e, _ := m.entries.Delete(key)
		if _, stays := slices.BinarySearch(c.stay, key); stays {
			kept := &entry[V]{value: e.value} // a clone may share e
			kept.used.Store(e.used.Load())
			m.entries.Set(key, kept)
		}
	}
	if d.pages.Len() == 0 {
		m.disk = nil
	}
	return true
}
