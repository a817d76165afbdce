package audit

import (
	"bytes"
	"cmp"
	"context"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/staff"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	kindStore  grid.Kind = 0x3381 // an encoded entry → []
	kindSearch grid.Kind = 0x3391 // an encoded Query → [cursor, entries...]

	unknownCommand = "the audit log has no command"
	entryOverhead  = 80 // estimated bytes per entry in the trees
)

// Feature registers the audit log with a node.
var Feature = grid.Feature{
	Kinds: 0x3300,
	Since: 3,
	Lacks: unknownCommand,
	Ops:   func(grid.Services) []grid.Op { return nil },
	// Frees is set because the log is bounded, and staff must be able to clean up a full node.
	Internal: []grid.Op{
		{Kind: kindStore, Name: "audit.store", Write: true, Idempotent: true, Frees: true}},
	State:  grid.StateOf(func() *log { return &log{} }, decodeLog),
	Things: [2]string{"audit_entries"},
	Events: []*event.Type{Recorded},
}

// Store adds an entry to the log, or replaces the entry with the same id if its result is Unknown.
func Store(ctx context.Context, calls grid.Calls, class Class, e *Entry) error {
	parts := e.parts(class)
	return call.Each(len(parts), func(i int) error {
		_, err := calls.Repeat(ctx, staff.Home(), kindStore, parts[i])
		return err
	})
}

// log is the slot's state. Encoded entries are immutable, and were validated when they were added.
type log struct {
	entries btree.Map[string, []byte] // encoded entries by id
	ids     [classes]btree.Set[string]
	bytes   [classes]int64
}

func (l *log) Apply(_ *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	if kind != kindStore {
		return out, grid.NoCommand(unknownCommand, kind)
	}
	if err := l.add(bytes.Clone(body)); err != nil {
		return out, fault.Of(err)
	}
	return pack.AppendArray(out, 0), nil
}

func (l *log) add(encoded []byte) error {
	class, e, err := decodeEntry(encoded)
	if err != nil {
		return err
	}
	if stored, found := l.entries.Get(e.ID); found {
		oldClass, old, _ := decodeEntry(stored)
		if old.Result != Unknown {
			return nil
		}
		l.remove(oldClass, e.ID)
	}
	l.entries.Set(e.ID, encoded)
	l.ids[class].Insert(e.ID)
	l.bytes[class] += int64(len(encoded) + entryOverhead)
	for l.bytes[class] > classBytes[class] {
		oldest, _ := l.ids[class].Min()
		l.remove(class, oldest)
	}
	return nil
}

func (l *log) remove(class Class, id string) {
	encoded, _ := l.entries.Delete(id)
	l.ids[class].Delete(id)
	l.bytes[class] -= int64(len(encoded) + entryOverhead)
}

// Clone copies only the entries, because a clone is used only for Encode.
func (l *log) Clone() *log { return &log{entries: *l.entries.Copy(), bytes: l.bytes} }

func (l *log) Sizes() (entries, _ grid.Size) {
	entries.Count = int64(l.entries.Len())
	for _, n := range l.bytes {
		entries.Bytes += n
	}
	return entries, grid.Size{}
}

// Encode writes a snapshot: [count], then each entry.
func (l *log) Encode(e *pack.Encoder) {
	e.End(pack.AppendUint(pack.AppendArray(e.Begin(), 1), uint64(l.entries.Len())))
	l.entries.Scan(func(_ string, encoded []byte) bool {
		e.End(append(e.Begin(), encoded...))
		return e.Err() == nil
	})
}

func decodeLog(d *pack.Decoder) (*log, error) {
	l, in := &log{}, d.Next()
	more := in.Fields(1)
	count := in.Uint()
	err := in.End(more)
	for ; count > 0 && err == nil; count-- {
		in = d.Next()
		encoded := bytes.Clone(in.Raw())
		err = cmp.Or(in.Err(), l.add(encoded))
	}
	return l, err
}
