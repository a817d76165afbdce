package record

import (
	"bytes"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"
)

const (
	recentBytesMax = 1 << 10 // of key and value of a row that is remembered
	recentWays     = 8       // rows that share a place
)

// recent remembers rows that updates have found lately. Players store the same things again and
// again: what is read before it is replaced is found here at a tenth of what Pebble takes. It
// belongs to the holder of the write lock.
//
// Rows that are new are not remembered before they are read once more. So an archive that writes
// thousands of them, which nobody reads, drives out nothing.
//
// What it has of a key is what was committed last, and was not written by the transaction that
// runs: what that writes is hidden until it is applied.
type recent struct {
	places [][recentWays]recentRow // by the hash of the key; in each, the last used comes first
}

type recentRow struct {
	hash   uint64
	b      []byte // key and stored value; empty: nothing is remembered
	key    int    // bytes of the key
	hidden bool   // a transaction has written another value
}

// newRecent returns one that takes up to so many bytes.
func newRecent(bytes int64) *recent {
	return &recent{places: make([][recentWays]recentRow, max(1, bytes/recentBytesMax/recentWays))}
}

// find returns the place of a key, and where in it that is; -1: it is not remembered.
func (r *recent) find(key []byte) (place *[recentWays]recentRow, hash uint64, at int) {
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

// get returns what is stored under a key, nil if that is not remembered.
func (r *recent) get(key []byte) (value []byte) {
	place, _, at := r.find(key)
	if at < 0 || place[at].hidden {
		return nil
	}
	row := place[at]
	copy(place[1:at+1], place[:at])
	place[0] = row
	return row.b[row.key:]
}

// set remembers what is stored under a key.
func (r *recent) set(key, value []byte) {
	if len(key)+len(value) > recentBytesMax {
		r.forget(key)
		return
	}
	place, hash, at := r.find(key)
	if at < 0 {
		at = recentWays - 1
	}
	b := append(append(place[at].b[:0], key...), value...)
	copy(place[1:at+1], place[:at])
	place[0] = recentRow{hash: hash, b: b, key: len(key)}
}

// hide is for a key that a transaction writes. It says whether that is remembered.
func (r *recent) hide(key []byte) bool {
	place, _, at := r.find(key)
	if at >= 0 {
		place[at].hidden = true
	}
	return at >= 0
}

// forget makes room. What is free lies last, to be taken first.
func (r *recent) forget(key []byte) {
	place, _, at := r.find(key)
	if at < 0 {
		return
	}
	row := recentRow{b: place[at].b[:0]}
	copy(place[at:], place[at+1:])
	place[recentWays-1] = row
}

// wrote is for a key that a transaction has written, once that is committed. No value: the row is
// deleted.
func (r *recent) wrote(key, value []byte) {
	if _, _, at := r.find(key); at < 0 {
		return
	}
	if len(value) == 0 {
		r.forget(key)
		return
	}
	r.set(key, value)
}

// applied is wrote for all that is in a batch.
func (r *recent) applied(b *pebble.Batch) {
	for in := b.Reader(); ; {
		_, key, value, ok, err := in.Next()
		if !ok || err != nil {
			return
		}
		r.wrote(key, value)
	}
}
