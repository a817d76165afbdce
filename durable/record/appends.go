package record

import (
	"maps"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/grid/record"
)

// busyShare says which part of a memtable the rows of one range have to be, to get a table of their
// own: an n-th. Smaller tables would cost more than they save.
const busyShare = 64

// appends knows the ranges of keys to whose ends much is added, as to the messages of a busy room.
// What is new there lies between its own old rows and those of the next range. A table with the new
// rows of several spans all these, and compactions would write them again and again. So a table
// ends where such a range begins or ends. Any goroutine may call its methods.
type appends struct {
	least int // bytes that make a range busy

	mu    sync.Mutex
	added map[string]int // bytes since the last flush, by what the keys begin with
	cuts  []string       // where the ranges that were busy before it begin and end, in order
}

// add notes bytes that are added to the keys with a prefix.
func (a *appends) add(prefix []byte, bytes int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.added == nil {
		a.added = make(map[string]int)
	}
	a.added[string(prefix)] += bytes
}

// flushBegins is Pebble's event.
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

// tableEnd says before which key a table ends that begins with another; nil: where Pebble likes.
func (a *appends) tableEnd(first []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if i := slices.IndexFunc(a.cuts, func(cut string) bool { return cut > string(first) }); i >= 0 {
		end = []byte(a.cuts[i])
	}
	return pebble.SpanPolicy{}, end, nil
}
