package paged

import (
	"cmp"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/tidwall/btree"
)

// Codec converts the values of a Map. Its zero value must be usable.
type Codec[V any] interface {
	// Encode returns a value's bytes and the tags by which Ascend finds it. It returns false if the
	// value must stay in memory.
	Encode(key string, v V) (data []byte, tags []Tag, ok bool)
	// Decode reverses Encode. The result must not alias the data.
	Decode(data []byte) V
	// Size estimates the memory that a value uses. Encoding and decoding must preserve it.
	Size(v V) int64
}

// Map is a sorted map that can move idle entries to disk. The zero value is empty. A value that was
// loaded from disk must not be modified in place; replace it with Set.
type Map[V any, C Codec[V]] struct {
	codec   C
	entries btree.Map[string, *entry[V]] // the entries in memory
	disk    *swapped[V]                  // nil while there are no pages
	count   int
	now     uint32 // the clock for idle times, which advances by one per sweep
	sweep   uint32 // the latest Sweep.Number, to detect a new sweep
	resume  string // the key at which the current sweep continues
}

type entry[V any] struct {
	value   V
	used    atomic.Uint32 // Map.now at the last Get or Set
	deleted bool
	onPage  bool // a page has an outdated row for this key
	// changedAt is Map.now plus one at the first Set since that row was written, or 0.
	changedAt uint32
}

// swapped is the part of a Map that is on disk.
type swapped[V any] struct {
	pages btree.Map[string, *page] // indexed by each page's first key
	usage Usage

	mu sync.Mutex // guards loaded against other readers and Miss.Load
	// loaded caches the lookups in pages until the next sweep.
	loaded map[string]lookup[V]
}

// Usage describes the swapped entries of a Map.
type Usage struct {
	Count int64
	Freed int64 // memory saved: the sum of the entries' Codec.Size
	Index int64 // bytes of memory still used to index the pages on disk
}

// Swapped describes the entries that are on disk.
func (m *Map[V, C]) Swapped() Usage {
	if m.disk == nil {
		return Usage{}
	}
	return m.disk.usage
}

// Len returns the number of entries, in memory and on disk.
func (m *Map[V, C]) Len() int { return m.count }

// Clone returns a copy in constant time. Like a write, it needs exclusive access to m.
func (m *Map[V, C]) Clone() Map[V, C] {
	c := Map[V, C]{entries: *m.entries.Copy(), count: m.count}
	if m.disk != nil {
		c.disk = &swapped[V]{pages: *m.disk.pages.Copy(), usage: m.disk.usage}
	}
	return c
}

// Get returns a key's value, which then stays in memory until it is idle again.
func (m *Map[V, C]) Get(key string) (v V, found bool) {
	e, found := m.entries.Get(key)
	if !found {
		e = m.load(key)
	}
	if e == nil || e.deleted {
		return v, false
	}
	if e.used.Load() != m.now {
		e.used.Store(m.now)
	}
	return e.value, true
}

// pageOf returns the page in which a key belongs, or nil if there are no pages.
func (d *swapped[V]) pageOf(key string) (first string, p *page) {
	first, p, _ = d.pages.Min()
	d.pages.Descend(key, func(k string, v *page) bool {
		first, p = k, v
		return false
	})
	return first, p
}

// Set stores a value, and reports whether the key is new.
func (m *Map[V, C]) Set(key string, v V) (added bool) {
	was := m.take(key)
	e := &entry[V]{value: v}
	if was != nil && was.onPage {
		e.onPage = true
		e.changedAt = cmp.Or(was.changedAt, m.now+1)
	}
	e.used.Store(m.now)
	m.entries.Set(key, e)
	if added = was == nil || was.deleted; added {
		m.count++
	}
	return added
}

// Delete removes a key, and reports whether it was there.
func (m *Map[V, C]) Delete(key string) bool {
	was := m.take(key)
	if was == nil || was.deleted {
		return false
	}
	if m.count--; was.onPage {
		m.entries.Set(strings.Clone(key), &entry[V]{deleted: true, onPage: true})
	} else {
		m.entries.Delete(key)
	}
	return true
}

// take returns a key's entry or nil, and stops counting it as swapped. The caller must put the
// entry or its replacement into m.entries.
func (m *Map[V, C]) take(key string) *entry[V] {
	e, found := m.entries.Get(key)
	if found || m.disk == nil {
		return e
	}
	if e = m.load(key); e != nil {
		m.disk.usage.Count--
		m.disk.usage.Freed -= m.codec.Size(e.value)
	}
	m.disk.mu.Lock()
	defer m.disk.mu.Unlock()
	delete(m.disk.loaded, key)
	return e
}

// Item is an entry that Ascend has found.
type Item[V any, C Codec[V]] struct {
	Key     string // may keep a whole page in memory, so clone it before storing it
	Swapped bool
	Data    []byte // the encoded value, if it is swapped
	value   V
}

// Value returns the entry's value. A swapped value is decoded, but stays swapped.
func (i Item[V, C]) Value() V {
	if i.Swapped {
		var codec C
		return codec.Decode(i.Data)
	}
	return i.value
}

// Ascend visits the entries in order from the given key, until the callback returns false. Unless
// the tag is Any, it skips the swapped entries without that tag, mostly without reading them.
func (m *Map[V, C]) Ascend(from string, tag Tag, each func(Item[V, C]) bool) {
	it := m.entries.Iter()
	inMemory, more := it.Seek(from), true
	next := func() {
		e := it.Value()
		more = e.deleted || each(Item[V, C]{Key: it.Key(), value: e.value})
		inMemory = it.Next()
	}
	m.disk.ascend(from, tag, func(r row) bool {
		for more && inMemory && it.Key() < r.key {
			next()
		}
		if more && (!inMemory || it.Key() != r.key) {
			more = each(Item[V, C]{Key: r.key, Swapped: true, Data: r.data})
		}
		return more
	})
	for more && inMemory {
		next()
	}
}

// ascend visits the rows that have a tag, including outdated rows. The receiver may be nil.
func (d *swapped[V]) ascend(from string, tag Tag, each func(row) bool) {
	if d == nil {
		return
	}
	first, _ := d.pageOf(from)
	d.pages.Ascend(first, func(_ string, p *page) bool {
		if tag != Any && !p.filter.has(tag) {
			return true
		}
		for _, r := range p.read() {
			if r.key >= from && (tag == Any || r.has(tag)) && !each(r) {
				return false
			}
		}
		return true
	})
}

// AscendInMemory is like Ascend, but visits only the entries in memory. They stay idle.
func (m *Map[V, C]) AscendInMemory(from string, each func(key string, v V) bool) {
	m.entries.Ascend(from, func(key string, e *entry[V]) bool {
		return e.deleted || each(key, e.value)
	})
}
