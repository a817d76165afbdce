package walk

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// KeyRange selects a page of keys, in byte order.
type KeyRange struct {
	Prefix string
	After  string // the last key of the previous page, or ""
	Limit  int    // at least 1
}

// Keys returns a page of the keys of all slots. Each slot must answer the query of the given kind
// with AppendKeys.
func Keys(ctx context.Context, c grid.Calls, kind grid.Kind, r KeyRange) ([]string, error) {
	var mu sync.Mutex
	var keys []string
	err := call.EachSlot(func(slot grid.Slot) error {
		before := "" // once the page is full, only keys before its last one matter
		mu.Lock()
		if len(keys) == r.Limit {
			before = keys[r.Limit-1]
		}
		mu.Unlock()
		body := pack.AppendInt(pack.AppendArray(nil, 4), int64(r.Limit))
		for _, key := range []string{r.Prefix, r.After, before} {
			body = pack.AppendBytes(body, []byte(key))
		}
		reply, err := c.Query(ctx, slot, kind, body)
		if err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		in := pack.NewCursor(reply)
		for range min(in.Array(), r.Limit) {
			key := string(in.Bytes())
			i, _ := slices.BinarySearch(keys, key)
			keys = slices.Insert(keys, i, key)
		}
		keys = keys[:min(len(keys), r.Limit)]
		return in.Err()
	})
	return keys, err
}

// AppendKeys answers a query from Keys with the keys of one slot's map.
func AppendKeys[V any](out, query []byte, m *btree.Map[string, V]) ([]byte, error) {
	in := pack.NewCursor(query)
	more := in.Fields(4)
	limit := in.Int()
	prefix, after, before := string(in.Bytes()), string(in.Bytes()), string(in.Bytes())
	if err := in.End(more); err != nil {
		return out, fault.Of(err)
	}
	var keys []byte
	n := 0
	m.Ascend(max(prefix, after+"\x00"), func(key string, _ V) bool {
		if !strings.HasPrefix(key, prefix) || before != "" && key >= before {
			return false
		}
		keys, n = pack.AppendBytes(keys, []byte(key)), n+1
		return int64(n) < limit
	})
	return append(pack.AppendArray(out, n), keys...), nil
}
