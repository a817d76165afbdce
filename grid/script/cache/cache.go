// Package cache implements the node-local LRU cache behind the localcache script functions.
//
// Any entry may be evicted, so scripts should cache only data that they can recompute. A Cache is
// safe for concurrent use. Its limits are EntriesMax, BytesMax and EntryBytesMax.
package cache

import (
	"container/list"
	"sync"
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
	ends  time.Time // the expiry time, or zero if there is none
}

func (e *entry) bytes() int { return len(e.key) + len(e.value.Text) }

// Cache is an LRU cache with optional expiry.
type Cache struct {
	now func() time.Time

	mu    sync.Mutex
	order list.List // holds *entry, most recently used first
	byKey map[string]*list.Element
	bytes int
}

// New returns an empty Cache that uses the given clock function to expire entries.
func New(now func() time.Time) *Cache {
	return &Cache{now: now, byKey: make(map[string]*list.Element)}
}

// Get returns the value for a key, and reports whether it was found.
func (c *Cache) Get(key string) (Value, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := c.byKey[key]
	if at == nil {
		return Value{}, false
	}
	e := at.Value.(*entry)
	if !e.ends.IsZero() && !c.now().Before(e.ends) {
		c.drop(at)
		return Value{}, false
	}
	c.order.MoveToFront(at)
	return e.value, true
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
	if before := c.byKey[key]; before != nil {
		c.drop(before)
	}
	c.byKey[key] = c.order.PushFront(e)
	c.bytes += e.bytes()
	for len(c.byKey) > EntriesMax || c.bytes > BytesMax {
		c.drop(c.order.Back())
	}
	return nil
}

// Delete removes a key.
func (c *Cache) Delete(key string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if at := c.byKey[key]; at != nil {
		c.drop(at)
	}
}

// Clear removes all entries.
func (c *Cache) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.order.Init()
	clear(c.byKey)
	c.bytes = 0
}

func (c *Cache) drop(at *list.Element) {
	e := c.order.Remove(at).(*entry)
	delete(c.byKey, e.key)
	c.bytes -= e.bytes()
}
