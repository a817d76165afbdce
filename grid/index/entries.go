package index

import (
	"bytes"
	"cmp"
	"encoding/json"
	"strings"
	"time"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/storage"
)

// entry is a storage object as held in an index. It is immutable.
type entry struct {
	storage.Object // the value is kept only if queries are served from memory (Definition.Only)
	document       query.Document
	bytes          int
}

// Approximate memory overhead of each indexed object, and of each of its indexed field values.
const entryBytes, postingBytes = 320, 40

// entryOf returns the index entry for a storage object. It returns nil if the object has no indexed
// field or is too large.
func entryOf(d *Definition, o *storage.Object) *entry {
	var members map[string]json.RawMessage
	_ = json.Unmarshal([]byte(o.Value), &members) // cannot fail: stored values are JSON objects
	kept, value := make(map[string]json.RawMessage), make(map[string]any)
	for _, name := range d.Fields {
		var v any
		if raw := members[name]; json.Unmarshal(raw, &v) == nil {
			kept[name], value[name] = raw, v
		}
	}
	if len(kept) == 0 {
		return nil
	}
	e := &entry{Object: *o}
	e.Collection, e.Value = d.Collection, ""
	if d.Only {
		text, _ := json.Marshal(kept)
		e.Value = string(text)
	}
	if flatBytes(len("value"), value) > ObjectBytesMax {
		return nil
	}
	e.document = query.Of(map[string]any{"value": value, "collection": e.Collection, "key": o.Key,
		"user_id": o.Owner.String(), "version": o.Version,
		"read": float64(o.Read.Number()), "write": float64(o.Write.Number()),
		"create_time": timeText(o.Created), "update_time": timeText(o.Updated)})
	e.bytes = entryBytes + len(e.Value) + e.document.Bytes()
	for range e.document.Keys() {
		e.bytes += postingBytes
	}
	return e
}

// flatBytes estimates the memory needed to index the JSON value v as a flat list of dotted paths
// and values. The name argument is the length of v's own path. The result can far exceed the JSON
// size, because each nested path repeats the names of its parents.
func flatBytes(name int, v any) int {
	n := name + 2*postingBytes
	switch v := v.(type) {
	case map[string]any:
		for key, inner := range v {
			n += flatBytes(name+1+len(key), inner)
		}
	case []any:
		for _, inner := range v {
			n += flatBytes(name, inner)
		}
	case string:
		n += len(v)
	}
	return n
}

func timeText(micros int64) string { return time.UnixMicro(micros).UTC().Format(time.RFC3339Nano) }

// byAge orders indexed objects by update time, oldest first. This is the reverse of the order in
// which storage.Journal.Newest lists them.
func byAge(a, b *entry) int {
	if a.Updated != b.Updated {
		return cmp.Compare(a.Updated, b.Updated)
	}
	return cmp.Or(bytes.Compare(a.Owner[:], b.Owner[:]), strings.Compare(a.Key, b.Key))
}

// posting is an inverted index entry. It maps the hash of a field value to one object that has that
// value.
type posting struct {
	key uint64
	of  *entry // nil in a lookup key, which then sorts before all postings with this hash
}

// trees holds the B-trees that index queries read: the objects, and the inverted index of their
// field values.
type trees struct {
	all      *btree.BTreeG[*entry] // all indexed objects, least recently written first
	postings *btree.BTreeG[posting]
}

// entries holds the objects in one storage index. Only the goroutine that updates the index uses
// it; queries read copies of its trees.
type entries struct {
	trees
	byID  map[storage.ObjectID]*entry // keyed by owner and key, without the collection
	bytes int
}

func newEntries() *entries {
	options := btree.Options{NoLocks: true}
	return &entries{byID: make(map[storage.ObjectID]*entry), trees: trees{
		btree.NewBTreeGOptions(func(a, b *entry) bool { return byAge(a, b) < 0 }, options),
		btree.NewBTreeGOptions(func(a, b posting) bool {
			if a.key != b.key {
				return a.key < b.key
			}
			return a.of != b.of && b.of != nil && (a.of == nil || byAge(a.of, b.of) < 0)
		}, options)}}
}

func (e *entry) id() storage.ObjectID { return storage.ObjectID{Owner: e.Owner, Key: e.Key} }

// put adds an object to the index. If the index is then over its limits, put evicts the oldest
// objects and returns false.
func (s *entries) put(e *entry, most int) (room bool) {
	s.remove(e.id())
	s.byID[e.id()], s.bytes = e, s.bytes+e.bytes
	s.all.Set(e)
	for key := range e.document.Keys() {
		s.postings.Set(posting{key, e})
	}
	for room = true; len(s.byID) > most || s.bytes > BytesMax; room = false {
		oldest, _ := s.all.Min()
		s.remove(oldest.id())
	}
	return room
}

func (s *entries) remove(id storage.ObjectID) {
	e := s.byID[id]
	if e == nil {
		return
	}
	delete(s.byID, id)
	s.bytes -= e.bytes
	s.all.Delete(e)
	for key := range e.document.Keys() {
		s.postings.Delete(posting{key, e})
	}
}

// with calls f for each indexed object that has a field value with the given hash, until f returns
// false.
func (t *trees) with(key uint64, f func(*entry) bool) {
	t.postings.Ascend(posting{key: key}, func(p posting) bool { return p.key == key && f(p.of) })
}

// candidates calls f for each indexed object that might match q, until f returns false. If q
// requires exact field values, it visits only the objects that have the rarest of those values.
// Otherwise it visits all objects.
func (t *trees) candidates(q *query.Query, f func(*entry) bool) {
	keys := q.Keys()
	if len(keys) == 0 {
		t.all.Reverse(f)
		return
	}
	// Look for a required value that few objects have. Count each value's objects only up to a cap
	// that grows each round, so that a common value is never counted in full.
	for most := 16; len(keys) > 1; most *= 4 {
		for _, key := range keys {
			n := 0
			t.with(key, func(*entry) bool { n++; return n < most })
			if n < most {
				t.with(key, f)
				return
			}
		}
	}
	t.with(keys[0], f)
}
