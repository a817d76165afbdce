package paged

import "strings"

// Miss is the error that a non-blocking query returns if it needs entries that are on disk. The
// caller can call Load and then repeat the query.
type Miss struct{ loads []func() }

// Load reads the entries into memory. It is safe to call while the Map is read or written.
func (m *Miss) Load() {
	for _, load := range m.loads {
		load()
	}
}

// Blocks reports whether there is nothing to load, because the query reads the disk itself. It must
// then be repeated on a goroutine that may block.
func (m *Miss) Blocks() bool { return len(m.loads) == 0 }

func (*Miss) Error() string { return "the data is in the swap file" }

// lookup is the result of searching a page for a key. It is valid until the page is replaced.
type lookup[V any] struct {
	page  *page
	entry *entry[V] // nil if the page does not have the key
}

// Missing returns a Miss that loads the given keys from disk, or nil if Get needs no disk read for
// any of them. It may run concurrently with other reads.
func (m *Map[V, C]) Missing(keys ...string) *Miss {
	var loads []func()
	for _, key := range keys {
		if _, inMemory := m.entries.Get(key); inMemory {
			continue
		}
		if _, p := m.disk.peek(key); p != nil {
			d, key, now := m.disk, strings.Clone(key), m.now
			loads = append(loads, func() { fetch[V, C](d, p, key, now) })
		}
	}
	if loads == nil {
		return nil
	}
	return &Miss{loads}
}

// load returns a key's entry from the pages, or nil.
func (m *Map[V, C]) load(key string) *entry[V] {
	e, p := m.disk.peek(key)
	if p != nil {
		e = fetch[V, C](m.disk, p, key, m.now)
	}
	return e
}

// peek returns a key's cached entry, or the page that must be read to find the entry. Both are nil
// if no page has the key. The receiver may be nil.
func (d *swapped[V]) peek(key string) (*entry[V], *page) {
	if d == nil {
		return nil, nil
	}
	_, p := d.pageOf(key)
	if !p.filter.has(TagOf(key)) {
		return nil, nil
	}
	if l := d.cached(key); l.page == p {
		return l.entry, nil
	}
	return nil, p
}

func (d *swapped[V]) cached(key string) lookup[V] {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.loaded[key]
}

// fetch searches a page for a key, and caches the result as last used at the given time. It is safe
// to call while the Map is read or written.
func fetch[V any, C Codec[V]](d *swapped[V], p *page, key string, now uint32) (e *entry[V]) {
	p.fetching.Lock()
	defer p.fetching.Unlock()
	if l := d.cached(key); l.page == p {
		return l.entry
	}
	if data, found := p.find(key); found {
		var codec C
		e = &entry[V]{value: codec.Decode(data), onPage: true}
		e.used.Store(now)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.loaded == nil {
		d.loaded = map[string]lookup[V]{}
	}
	d.loaded[strings.Clone(key)] = lookup[V]{p, e}
	return e
}
