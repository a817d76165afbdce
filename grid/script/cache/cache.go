// Package cache implements the node-local cache behind the localcache script functions.
//
// Any entry may be evicted, so scripts should cache only data that they can recompute. A Cache is
// safe for concurrent use. Its limits are EntriesMax, BytesMax and EntryBytesMax.
package cache

import (
	"container/list"
	"sync"
	"sync/atomic"
	"time"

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
	place *list.Element // in Cache.order; guarded by Cache.mu
}

func (e *entry) bytes() int { return len(e.key) + len(e.value.Text) }

// Cache is a cache with optional expiry. Reads take no lock, because every call of a script may
// read the same key. An entry that has been read gets a second chance before it is evicted.
type Cache struct {
	now   func() time.Time
	byKey sync.Map // string → *entry; written under mu

	mu    sync.Mutex
	order list.List // holds *entry, the next to be evicted last
	bytes int
}

// New returns an empty Cache that uses the given clock function to expire entries.
func New(now func() time.Time) *Cache { return &Cache{now: now} }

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
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.find(e.key) == e {
		c.drop(e)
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
	c.mu.Lock()
	defer c.mu.Unlock()
	if before := c.find(key); before != nil {
		c.unlink(before) // readers see it until the new entry is stored
	}
	for c.order.Len() >= EntriesMax || c.bytes+e.bytes() > BytesMax {
		c.evict()
	}
	e.place = c.order.PushFront(e)
	c.bytes += e.bytes()
	c.byKey.Store(key, e)
	return nil
}

// evict drops the oldest entry that has not been read lately.
func (c *Cache) evict() {
	oldest := c.order.Back().Value.(*entry)
	for chances := c.order.Len(); chances > 0 && oldest.read.Swap(false); chances-- {
		c.order.MoveToFront(oldest.place)
		oldest = c.order.Back().Value.(*entry)
	}
	c.drop(oldest)
}

// Delete removes a key.
func (c *Cache) Delete(key string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.find(key); e != nil {
		c.drop(e)
	}
}

// Clear removes all entries.
func (c *Cache) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.order.Init()
	c.byKey.Clear()
	c.bytes = 0
}

func (c *Cache) drop(e *entry) {
	c.unlink(e)
	c.byKey.Delete(e.key)
}

func (c *Cache) unlink(e *entry) {
	c.order.Remove(e.place)
	c.bytes -= e.bytes()
}
