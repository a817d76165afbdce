package record

import (
	"bytes"
	"sync"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"
)

const (
	cachedBytesMax = 1 << 10   // largest cached row, key plus value
	cacheWays      = 8         // rows per bucket
	missedBytesMax = 512 << 10 // how much one transaction adds
)

// rowCache is a set-associative cache of the rows that Update transactions have read. Players
// rewrite the same rows often, and a hit costs a tenth of a Pebble read.
//
// Rows are cached when read, not when inserted, so archiving many chat messages evicts nothing.
// Only a commit adds or changes a row, under the write lock, so all cached values are committed.
type rowCache struct {
	buckets []bucket // by key hash
}

type bucket struct {
	mu   sync.Mutex
	rows [cacheWays]cachedRow // most recently used first
}

type cachedRow struct {
	hash uint64
	b    []byte // key followed by value; empty if unused
	key  int    // length of the key at the start of b
}

// cacheUse is one transaction's part in the row cache.
type cacheUse struct {
	hidden map[uint64]bool // hashes of the rows that it wrote, whose cached values it must not read
	missed []cachedRow     // rows to cache if it commits
	copies []byte          // the memory of those rows
	hit    []byte          // the last value read from the cache
}

func (u *cacheUse) reset() {
	clear(u.hidden)
	clear(u.missed)
	u.missed = u.missed[:0]
	u.copies = u.copies[:0]
}

// hide makes the transaction's lookups of a key miss, because it is changing that row.
func (u *cacheUse) hide(key []byte) {
	if u.hidden == nil {
		u.hidden = map[uint64]bool{}
	}
	u.hidden[xxhash.Sum64(key)] = true
}

// miss notes a row that the transaction had to read from Pebble.
func (u *cacheUse) miss(key, value []byte) {
	start := len(u.copies)
	if len(key)+len(value) > cachedBytesMax || start > missedBytesMax {
		return
	}
	u.copies = append(u.copies, key...)
	u.copies = append(u.copies, value...)
	u.missed = append(u.missed, cachedRow{b: u.copies[start:], key: len(key)})
}

// newRowCache returns a cache of at most the given size.
func newRowCache(bytes int64) *rowCache {
	return &rowCache{buckets: make([]bucket, max(1, bytes/cachedBytesMax/cacheWays))}
}

// lock locks a key's bucket, and returns the key's hash and index in the bucket, or -1 on a miss.
func (r *rowCache) lock(key []byte) (b *bucket, hash uint64, at int) {
	hash = xxhash.Sum64(key)
	b = &r.buckets[hash%uint64(len(r.buckets))]
	b.mu.Lock()
	for i := range b.rows {
		row := &b.rows[i]
		if row.hash == hash && len(row.b) > 0 && bytes.Equal(row.b[:row.key], key) {
			return b, hash, i
		}
	}
	return b, hash, -1
}

// get returns a key's cached value, or nil. The value is valid until the transaction's next call.
func (r *rowCache) get(u *cacheUse, key []byte) []byte {
	b, hash, at := r.lock(key)
	defer b.mu.Unlock()
	if at < 0 || u.hidden[hash] {
		return nil
	}
	row := b.rows[at]
	b.promote(at, row)
	u.hit = append(u.hit[:0], row.b[row.key:]...)
	return u.hit
}

// commit caches the rows that a transaction missed, and updates the cached rows that it wrote.
func (r *rowCache) commit(u *cacheUse, writes *pebble.Batch) {
	for _, row := range u.missed {
		r.add(row.b[:row.key], row.b[row.key:])
	}
	if len(u.hidden) == 0 {
		return
	}
	for key, value := range writesOf(writes) {
		r.update(key, value)
	}
}

func (r *rowCache) add(key, value []byte) {
	b, hash, at := r.lock(key)
	defer b.mu.Unlock()
	if at < 0 {
		at = cacheWays - 1
	}
	b.set(at, hash, key, value)
}

// update changes a row if it is cached. An empty value means that the row was deleted.
func (r *rowCache) update(key, value []byte) {
	b, hash, at := r.lock(key)
	defer b.mu.Unlock()
	switch {
	case at < 0:
	case len(value) == 0 || len(key)+len(value) > cachedBytesMax:
		b.remove(at)
	default:
		b.set(at, hash, key, value)
	}
}

// set replaces the row at an index, and reuses its memory.
func (b *bucket) set(at int, hash uint64, key, value []byte) {
	data := append(b.rows[at].b[:0], key...)
	data = append(data, value...)
	b.promote(at, cachedRow{hash: hash, b: data, key: len(key)})
}

// promote replaces the row at an index, and moves it to the front.
func (b *bucket) promote(at int, row cachedRow) {
	copy(b.rows[1:at+1], b.rows[:at])
	b.rows[0] = row
}

// remove moves a row's memory to the end of the bucket, for reuse.
func (b *bucket) remove(at int) {
	unused := cachedRow{b: b.rows[at].b[:0]}
	copy(b.rows[at:], b.rows[at+1:])
	b.rows[cacheWays-1] = unused
}
