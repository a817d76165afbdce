package record

import (
	"maps"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/grid/record"
)

// A key range gets its own sstable if its new rows fill at least 1/busyShare of a memtable. Smaller
// sstables would cost more than they save.
const busyShare = 64

// appends tracks key ranges that receive many new rows, such as a busy room's messages, and gives
// each such range its own sstable. A shared sstable would overlap all the old rows between the
// ranges, and compactions would rewrite those rows repeatedly. The type is safe for concurrent use.
type appends struct {
	least int // a range is busy if this many bytes are added between flushes

	mu    sync.Mutex
	added map[string]int // bytes since the last flush, by key prefix
	cuts  []string       // sorted boundaries of the ranges that were busy at the last flush
}

// add counts the bytes of new rows under a key prefix, so that the next flush can give a busy
// prefix its own sstable.
func (a *appends) add(prefix []byte, bytes int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.added == nil {
		a.added = make(map[string]int)
	}
	a.added[string(prefix)] += bytes
}

// flushBegins is Pebble's FlushBegin callback. It selects the key ranges that received enough new
// data to get their own sstable.
func (a *appends) flushBegins(pebble.FlushInfo) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.cuts = a.cuts[:0]
	for _, prefix := range slices.Sorted(maps.Keys(a.added)) {
		if a.added[prefix] >= a.least {
			a.cuts = append(a.cuts, prefix, string(record.Successor([]byte(prefix))))
		}
	}
	clear(a.added)
}

// tableEnd is Pebble's SpanPolicyFunc. Given an sstable's first key, it returns the key before
// which the sstable must end, or nil for no limit.
func (a *appends) tableEnd(first []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if i := slices.IndexFunc(a.cuts, func(cut string) bool { return cut > string(first) }); i >= 0 {
		end = []byte(a.cuts[i])
	}
	return pebble.SpanPolicy{}, end, nil
}
