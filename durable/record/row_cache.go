package record

import (
	"bytes"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"
)

const (
	cachedBytesMax = 1 << 10 // largest cached row, key plus value
	cacheWays      = 8       // rows per bucket
)

// rowCache is a set-associative cache of the rows that Update transactions have read. Players
// rewrite the same rows often, and a hit costs a tenth of a Pebble read. The write lock guards the
// cache.
//
// Rows are cached when read, not when inserted, so archiving many chat messages evicts nothing. The
// cache holds only committed values. When a transaction writes a cached row, lookups of that row
// miss until the transaction is applied.
type rowCache struct {
	places [][cacheWays]cachedRow // buckets by key hash, most recently used first
}

type cachedRow struct {
	hash   uint64
	b      []byte // key followed by value; empty if unused
	key    int    // length of the key at the start of b
	hidden bool   // the value may be stale because a transaction wrote this row
}

// newRowCache returns a cache of at most the given size.
func newRowCache(bytes int64) *rowCache {
	return &rowCache{places: make([][cacheWays]cachedRow, max(1, bytes/cachedBytesMax/cacheWays))}
}

// find returns a key's bucket, hash and index in the bucket, or -1 on a miss.
func (r *rowCache) find(key []byte) (place *[cacheWays]cachedRow, hash uint64, at int) {
	hash = xxhash.Sum64(key)
	place = &r.places[hash%uint64(len(r.places))]
	for i := range place {
		row := &place[i]
		if row.hash == hash && len(row.b) > 0 && bytes.Equal(row.b[:row.key], key) {
			return place, hash, i
		}
	}
	return place, hash, -1
}

// get returns a key's cached value, or nil.
func (r *rowCache) get(key []byte) (value []byte) {
	place, _, at := r.find(key)
	if at < 0 || place[at].hidden {
		return nil
	}
	row := place[at]
	copy(place[1:at+1], place[:at])
	place[0] = row
	return row.b[row.key:]
}

// set caches a value.
func (r *rowCache) set(key, value []byte) {
	if len(key)+len(value) > cachedBytesMax {
		r.forget(key)
		return
	}
	place, hash, at := r.find(key)
	if at < 0 {
		at = cacheWays - 1
	}
	b := append(append(place[at].b[:0], key...), value...)
	copy(place[1:at+1], place[:at])
	place[0] = cachedRow{hash: hash, b: b, key: len(key)}
}

// hide makes cache lookups of a key miss, because the running transaction is changing that row. It
// reports whether the key was cached.
func (r *rowCache) hide(key []byte) bool {
	place, _, at := r.find(key)
	if at >= 0 {
		place[at].hidden = true
	}
	return at >= 0
}

// forget removes a key and moves its entry to the end of the bucket for reuse.
func (r *rowCache) forget(key []byte) {
	place, _, at := r.find(key)
	if at < 0 {
		return
	}
	row := cachedRow{b: place[at].b[:0]}
	copy(place[at:], place[at+1:])
	place[cacheWays-1] = row
}

// wrote updates a cached key after a commit. An empty value means that the row was deleted.
func (r *rowCache) wrote(key, value []byte) {
	if _, _, at := r.find(key); at < 0 {
		return
	}
	if len(value) == 0 {
		r.forget(key)
		return
	}
	r.set(key, value)
}

// applied updates the cache with the writes of a committed Pebble batch. It skips rows that are not
// cached.
func (r *rowCache) applied(b *pebble.Batch) {
	for in := b.Reader(); ; {
		_, key, value, ok, err := in.Next()
		if !ok || err != nil {
			return
		}
		r.wrote(key, value)
	}
}
