package directory

import (
	"cmp"
	"unsafe"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/pack"
)

// The kinds of internal messages.
const (
	kindUpdate grid.Kind = 0x0E81 // sets a match's or party's entry; a bare key removes it
	kindSearch grid.Kind = 0x0E91 // a query that runs a Search on one slot's entries
)

// unknownCommandPrefix is the prefix of the error for an unknown command.
const unknownCommandPrefix = "directories have no command"

// Feature registers the directory with a node.
var Feature = grid.Feature{
	Kinds:    0x0E00,
	Since:    2,
	Lacks:    unknownCommandPrefix,
	Ops:      func(grid.Services) []grid.Op { return nil },
	Internal: []grid.Op{{Kind: kindUpdate, Name: "directory.tell", Write: true, Idempotent: true}},
	State:    grid.StateOf(New, Decode),
	Things:   [2]string{"listed_matches", "listed_parties"},
}

// Directory holds the directory entries stored in one slot.
type Directory struct {
	byKey            btree.Map[string, *entry]
	index            index
	matches, parties grid.Size
}

// entry is an Entry with its label parsed for searching. It is immutable.
type entry struct {
	Entry
	key      string // the stream key
	row      int    // the entry's number in the index
	document query.Document
}

// entryBytes estimates an entry's memory use, excluding its label, which is stored both as text and
// parsed.
const entryBytes = int64(unsafe.Sizeof(entry{})) + 48

// valueBytes estimates the memory of each value of a label, parsed and in the index.
const valueBytes = 112

// New returns an empty Directory.
func New() *Directory { return &Directory{} }

// Clone returns an immutable copy of the directory for Encode. It cannot be searched.
func (d *Directory) Clone() *Directory { return &Directory{byKey: *d.byKey.Copy()} }

// Apply executes a message sent by Put or Remove. On error it returns a *fault.Error and leaves the
// state unchanged. It does not retain body.
func (d *Directory) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	if kind != kindUpdate {
		return out, grid.NoCommand(unknownCommandPrefix, kind)
	}
	in := pack.NewCursor(body)
	n := in.Array()
	key, e, err := readEntry(&in, n)
	switch {
	case err != nil:
		return out, fault.Of(err)
	case n < entryFields:
		d.remove(key)
	default:
		err = d.put(key, e, entriesLimit(t.FeatureLevel))
	}
	if err != nil {
		return out, err
	}
	return pack.AppendArray(out, 0), nil
}

// readEntry decodes the stream key of a match or party, and the directory entry that optionally
// follows the key. n is the number of encoded fields.
func readEntry(in *pack.Cursor, n int) (key string, e Entry, err error) {
	if err = grid.CheckFields(n, 1); err != nil {
		return key, e, err
	}
	key = string(in.Bytes())
	if err = cmp.Or(in.Err(), checkKey(key)); err != nil {
		return key, e, err
	}
	copy(e.ID[:], key[1:])
	known := 1
	if n >= entryFields {
		known = entryFields
		e.readRest(in)
	}
	return key, e, in.End(n - known)
}

// Hosted takes the place of the stream kind in the keys of hosted matches, so that they have a list
// of their own. No stream has this kind.
const Hosted grid.StreamKind = 0x80 | grid.StreamMatch

func checkKey(key string) error {
	if len(key) == 1+len(grid.ID{}) && grid.StreamKind(key[0]) == Hosted {
		return nil
	}
	if err := grid.CheckKey([]byte(key)); err != nil {
		return err
	}
	if kind := grid.StreamKind(key[0]); kind != grid.StreamMatch && kind != grid.StreamParty {
		return fault.New(fault.InvalidArgument, "streams of kind %d are not listed", kind)
	}
	return nil
}

// put adds or replaces the directory entry for a stream key. Adding fails if the slot already has
// limit entries.
func (d *Directory) put(key string, e Entry, limit int) error {
	old, found := d.byKey.Get(key)
	if !found && d.byKey.Len() >= limit {
		return fault.New(fault.ResourceExhausted,
			"%d matches and parties are listed here, the most there may be", limit)
	}
	x := &entry{Entry: e, key: key}
	if found && old.Label == e.Label { // usually only the size changes
		x.Label = old.Label
		x.document = old.document
	} else {
		x.document = query.Flatten("label", e.Label)
	}
	if found {
		d.count(old, -1)
		d.index.replace(old, x)
	} else {
		d.index.add(x)
	}
	d.byKey.Set(key, x)
	d.count(x, 1)
	return nil
}

func (d *Directory) remove(key string) {
	if old, found := d.byKey.Delete(key); found {
		d.count(old, -1)
		d.index.remove(old)
	}
}

// count adds e to the totals reported by Sizes if by is 1, and subtracts e if by is -1.
func (d *Directory) count(e *entry, by int64) {
	of := &d.matches
	if e.kind() == grid.StreamParty {
		of = &d.parties
	}
	of.Count += by
	of.Bytes += by * (entryBytes + int64(len(e.key)+2*len(e.Label)+valueBytes*e.document.Len()))
}

// Sizes returns how many matches and parties are listed.
func (d *Directory) Sizes() (matches, parties grid.Size) { return d.matches, d.parties }
