// Package cache implements the node-local cache behind the localcache script functions.
//
// Any entry may be evicted, so scripts should cache only data that they can recompute. A Cache is
// safe for concurrent use. Its limits are EntriesMax, BytesMax and EntryBytesMax.
package cache

import (
	"container/list"
	"hash/maphash"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// EntriesMax is the maximum number of cached values on a node.
	EntriesMax = 100_000
	// BytesMax is the maximum total size of all keys and values.
	BytesMax = 64 << 20
	// EntryBytesMax is the maximum size of one key and its value.
	EntryBytesMax = 16 << 20
)

// Value is an immutable cached value.
type Value struct {
	Text string // the encoded value
	Kind uint8  // identifies the format of Text; the caller defines the values
}

type entry struct {
	key   string
	value Value
	ends  time.Time     // the expiry time, or zero if there is none
	read  atomic.Bool   // the entry has been read since it moved to the front
	place *list.Element // in its stripe's order; guarded by that lock
}

func (e *entry) bytes() int { return len(e.key) + len(e.value.Text) }

// Cache is a cache with optional expiry. Reads take no lock, because every call of a script may
// read the same key. An entry that has been read gets a second chance before it is evicted.
type Cache struct {
	now     func() time.Time
	seed    maphash.Seed
	byKey   sync.Map // string → *entry; written under the lock of the key's stripe
	stripes *striped.Set[stripe]
	entries atomic.Int64
	bytes   atomic.Int64
}

// stripe orders the entries of some keys.
type stripe struct {
	mu    sync.Mutex
	order list.List // holds *entry, the next to be evicted last
}

// New returns an empty Cache that uses the given clock function to expire entries.
func New(now func() time.Time, cores int) *Cache {
	stripes := striped.New(striped.Count(cores), func(int) *stripe { return new(stripe) })
	return &Cache{now: now, seed: maphash.MakeSeed(), stripes: stripes}
}

// lock locks the stripe of a key.
func (c *Cache) lock(key string) *stripe {
	s := c.stripes.At(maphash.String(c.seed, key))
	s.mu.Lock()
	return s
}

func (c *Cache) find(key string) *entry {
	found, _ := c.byKey.Load(key)
	e, _ := found.(*entry)
	return e
}

// Get returns the value for a key, and reports whether it was found.
func (c *Cache) Get(key string) (Value, bool) {
	e := c.find(key)
	if e == nil {
		return Value{}, false
	}
	if !e.ends.IsZero() && !c.now().Before(e.ends) {
		c.expire(e)
		return Value{}, false
	}
	if !e.read.Load() {
		e.read.Store(true)
	}
	return e.value, true
}

// expire removes an entry, unless it has been replaced.
func (c *Cache) expire(e *entry) {
	s := c.lock(e.key)
	defer s.mu.Unlock()
	if c.find(e.key) == e {
		c.drop(s, e)
	}
}

// Put stores a value for ttl, or until it is evicted if ttl is 0. It fails if the entry exceeds
// EntryBytesMax.
func (c *Cache) Put(key string, v Value, ttl time.Duration) error {
	e := &entry{key: key, value: v}
	if e.bytes() > EntryBytesMax {
		return fault.OverLimit("%d bytes for one key: at most %d", e.bytes(), EntryBytesMax)
	}
	if ttl > 0 {
		e.ends = c.now().Add(ttl)
	}
	c.store(e)
	for c.entries.Load() > EntriesMax || c.bytes.Load() > BytesMax {
		c.evict(c.stripes.Next(), e)
	}
	return nil
}

func (c *Cache) store(e *entry) {
	s := c.lock(e.key)
	defer s.mu.Unlock()
	if before := c.find(e.key); before != nil {
		c.unlink(s, before) // readers see it until the new entry is stored
	}
	e.place = s.order.PushFront(e)
	c.entries.Add(1)
	c.bytes.Add(int64(e.bytes()))
	c.byKey.Store(e.key, e)
}

// evict drops a stripe's oldest entry that has not been read lately, but never the newest one.
func (c *Cache) evict(s *stripe, newest *entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for range 2 * s.order.Len() {
		oldest := s.order.Back().Value.(*entry)
		wasRead := oldest.read.Swap(false)
		if !wasRead && oldest != newest {
			c.drop(s, oldest)
			return
		}
		s.order.MoveToFront(oldest.place)
	}
}

// Delete removes a key.
func (c *Cache) Delete(key string) {
	s := c.lock(key)
	defer s.mu.Unlock()
	if e := c.find(key); e != nil {
		c.drop(s, e)
	}
}

// Clear removes all entries.
func (c *Cache) Clear() {
	for _, s := range c.stripes.All() {
		s.mu.Lock()
		for s.order.Len() > 0 {
			c.drop(s, s.order.Back().Value.(*entry))
		}
		s.mu.Unlock()
	}
}

func (c *Cache) drop(s *stripe, e *entry) {
	c.unlink(s, e)
	c.byKey.Delete(e.key)
}

func (c *Cache) unlink(s *stripe, e *entry) {
	s.order.Remove(e.place)
	c.entries.Add(-1)
	c.bytes.Add(-int64(e.bytes()))
}
