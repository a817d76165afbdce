package record

import (
	"bytes"
	"iter"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/grid/fault"
)

// errConflict aborts an Update's first attempt. It never leaves Update.
var errConflict = fault.New(fault.Unavailable, "a concurrent transaction changed the rows")

// A writeSet lists the keys that a transaction wrote. The sets form a list in commit order. The
// store keeps only the last one, so each is freed once the Updates that began before it have ended.
type writeSet struct {
	keys   [][]byte
	sorted sync.Once // a set is only sorted if a concurrent transaction searches it
	next   atomic.Pointer[writeSet]
}

func newWriteSet(b *pebble.Batch) *writeSet {
	size := 0
	for key := range writesOf(b) {
		size += len(key)
	}
	w := &writeSet{keys: make([][]byte, 0, b.Count())}
	copies := make([]byte, 0, size)
	for key := range writesOf(b) {
		copies = append(copies, key...)
		w.keys = append(w.keys, copies[len(copies)-len(key):])
	}
	return w
}

// writesOf yields the keys and values of a batch. A deleted key has an empty value.
func writesOf(b *pebble.Batch) iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		in := b.Reader()
		for {
			_, key, value, ok, err := in.Next()
			if !ok || err != nil || !yield(key, value) {
				return
			}
		}
	}
}

// overlaps reports whether the set has a key in the range.
func (w *writeSet) overlaps(r keyRange) bool {
	w.sorted.Do(func() { slices.SortFunc(w.keys, bytes.Compare) })
	i, _ := slices.BinarySearchFunc(w.keys, r.low, bytes.Compare)
	return i < len(w.keys) && bytes.Compare(w.keys[i], r.high) < 0
}

// keyRange includes its low key and excludes its high key.
type keyRange struct{ low, high []byte }

// A readSet lists the keys that an Update has read, whether or not they exist. The zero value, as
// in a View, records nothing and never conflicts.
type readSet struct {
	base   *writeSet // the last commit before the transaction began
	ranges []keyRange
	copies []byte // the memory of single keys

	checkedRanges  int // this many ranges do not overlap the first checkedCommits after base
	checkedCommits int
	conflicted     bool
}

// reset empties the set for a transaction that begins after base.
func (r *readSet) reset(base *writeSet) {
	clear(r.ranges)
	*r = readSet{base: base, ranges: r.ranges[:0], copies: r.copies[:0]}
}

// addKey records a read of one key, which it copies.
func (r *readSet) addKey(key []byte) {
	if r.base == nil {
		return
	}
	start := len(r.copies)
	r.copies = append(r.copies, key...)
	r.copies = append(r.copies, 0)
	successor := r.copies[start:]
	r.addRange(successor[:len(key)], successor)
}

// addRange records a read of a range. It keeps both keys.
func (r *readSet) addRange(low, high []byte) {
	if r.base != nil {
		r.ranges = append(r.ranges, keyRange{low, high})
	}
}

// conflicts reports whether a commit since the transaction began wrote a key that it has read.
func (r *readSet) conflicts() bool {
	if len(r.ranges) == 0 {
		return false
	}
	commits := 0
	for w := r.base.next.Load(); w != nil && !r.conflicted; w = w.next.Load() {
		unchecked := r.ranges
		if commits < r.checkedCommits {
			unchecked = r.ranges[r.checkedRanges:]
		}
		commits++
		r.conflicted = commits > overtakingMax || slices.ContainsFunc(unchecked, w.overlaps)
	}
	r.checkedCommits = commits
	r.checkedRanges = len(r.ranges)
	return r.conflicted
}

// overtakingMax is how many commits may pass a running Update. Beyond that, checking each read
// costs more than running again under the write lock.
const overtakingMax = 256

// validate aborts the transaction if what it has read may be inconsistent. It must be called before
// the result of a read is used.
func (x *tx) validate() error {
	if x.reads.conflicts() {
		return x.Fail(errConflict)
	}
	return nil
}
