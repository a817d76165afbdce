package walk

import (
	"context"
	"slices"
	"strings"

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

//codec:generate command
type keysQuery struct {
	limit                 int
	prefix, after, before string `codec:"bytes"`
}

//codec:generate reply bare
type keysReply struct {
	keys []string `codec:"bytes"`
}

// Keys returns a page of the keys of all slots. Each slot must answer the query of the given kind
// with AppendKeys.
func Keys(ctx context.Context, c grid.Calls, kind grid.Kind, r KeyRange) ([]string, error) {
	var keys []string
	q := keysQuery{limit: r.Limit, prefix: r.Prefix, after: r.After}
	err := call.Survey{
		Kind: kind,
		Body: func() []byte { return appendKeysQuery(nil, q) },
		Result: func(_ grid.Slot, reply []byte) error {
			found, err := call.Reply[keysReply](reply, nil)
			for _, key := range found.keys {
				i, _ := slices.BinarySearch(keys, key)
				keys = slices.Insert(keys, i, key)
			}
			if len(keys) >= r.Limit {
				keys = keys[:r.Limit]
				q.before = keys[r.Limit-1] // later keys cannot be on the page any more
			}
			return err
		},
	}.Run(ctx, c)
	return keys, err
}

// AppendKeys answers a query from Keys with the keys of one slot's map.
func AppendKeys[V any](out, query []byte, m *btree.Map[string, V]) ([]byte, error) {
	return AppendKeysOf(out, query, func(from string, yield func(string) bool) {
		m.Ascend(from, func(key string, _ V) bool { return yield(key) })
	})
}

// AppendKeysOf is like AppendKeys. The function lists the keys that are >= from, in order.
func AppendKeysOf(
	out, query []byte, ascend func(from string, yield func(string) bool),
) ([]byte, error) {
	q, err := decodeKeysQuery(new(pack.NewCursor(query)))
	if err != nil {
		return out, fault.Of(err)
	}
	var keys []string
	ascend(max(q.prefix, q.after+"\x00"), func(key string) bool {
		if !strings.HasPrefix(key, q.prefix) || q.before != "" && key >= q.before {
			return false
		}
		keys = append(keys, key)
		return len(keys) < q.limit
	})
	return appendKeysReply(out, keysReply{keys}), nil
}
