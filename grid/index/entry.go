package index

import (
	"bytes"
	"cmp"
	"encoding/json"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/storage"
)

// entry is a storage object as held in an index. It is immutable.
type entry struct {
	storage.Object                // Value is empty unless Definition.Only is set
	document       query.Document // the indexed fields of the object's value
	bytes          int            // approximate memory use, including the entry's postings
}

// Approximate memory overhead of each indexed object, and of each of its postings.
const entryBytes, postingBytes = 240, 22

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
	if len(kept) == 0 || flatBytes(len("value"), value) > ObjectBytesMax {
		return nil
	}
	e := &entry{Object: *o, document: query.Of(map[string]any{"value": value})}
	e.Collection, e.Value = d.Collection, ""
	if d.Only {
		text, _ := json.Marshal(kept)
		e.Value = string(text)
	}
	e.bytes = entryBytes + len(e.Key) + len(e.Version) + len(e.Value) + e.document.Bytes()
	e.eachPosting(func(posting) { e.bytes += postingBytes })
	return e
}

// flatBytes estimates the memory needed to index the JSON value v as a flat list of dotted paths
// and values. The name argument is the length of v's own path. The result can far exceed the JSON
// size, because each nested path repeats the names of its parents.
func flatBytes(name int, v any) int {
	const overhead = 80
	n := name + overhead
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

// byAge orders indexed objects by update time, oldest first. This is the reverse of the order in
// which storage.Journal.Newest lists them.
func byAge(a, b *entry) int {
	if a.Updated != b.Updated {
		return cmp.Compare(a.Updated, b.Updated)
	}
	return cmp.Or(bytes.Compare(a.Owner[:], b.Owner[:]), strings.Compare(a.Key, b.Key))
}

// entryID identifies an object within its collection.
type entryID struct {
	owner grid.ID
	key   string
}

func (e *entry) id() storage.ObjectID { return storage.ObjectID{Owner: e.Owner, Key: e.Key} }
