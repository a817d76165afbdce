package event

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"iter"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// KeptLevel is the feature level that introduced kept events. Below it, they are emitted like any
// other event.
const KeptLevel = 8

// Receivers is a set of destinations for events. Its values are stored.
type Receivers uint8

// The receivers that a node can have.
const (
	Webhook Receivers = 1 << iota
	File
)

// All returns each receiver of the set, as a set of its own.
func (set Receivers) All() iter.Seq[Receivers] {
	return func(yield func(Receivers) bool) {
		for _, one := range [...]Receivers{Webhook, File} {
			if set&one != 0 && !yield(one) {
				return
			}
		}
	}
}

// Key identifies a kept event in its queue, and orders the queue. The zero Key is before all
// events.
type Key struct {
	Time int64 // of the change, in Unix microseconds
	ID   [16]byte
}

// Compare returns -1, 0 or 1 if k is before, equal to or after other.
func (k Key) Compare(other Key) int {
	return cmp.Or(cmp.Compare(k.Time, other.Time), bytes.Compare(k.ID[:], other.ID[:]))
}

// Kept is an event that is stored with its change until a receiver has accepted it.
type Kept struct {
	Key
	Line []byte
}

// Line returns an event as a line of JSON. The time is in Unix microseconds.
func Line(id [16]byte, micros int64, t *Type, values ...Value) []byte {
	b := Batch{micros: micros}
	b.finish(hex.AppendEncode(b.begin(), id[:]), t, values)
	return b.lines
}

// Table holds the kept events of record transactions, in one row for each receiver.
var Table = &record.Table{
	Name: "kept_events",
	Key: []record.Column{
		{Name: "receiver", Type: record.TypeUint},
		{Name: "created", Type: record.TypeInt},
		{Name: "id", Type: record.TypeUUID}},
	Owners: [][]string{},
}

// RowKey returns the key of the event's row in Table for one receiver.
func (k Key) RowKey(to Receivers) []record.Value {
	return []record.Value{record.Uint(uint64(to)), record.Int(k.Time), record.UUID(k.ID)}
}

// KeptOf decodes a row of Table.
func KeptOf(row *record.Row) (Kept, error) {
	in := pack.NewCursor(row.Doc)
	in.Map()
	in.Skip()
	line := in.Bytes()
	return Kept{Key{row.Key[1].Int(), row.Key[2].UUID()}, line}, in.Err()
}

// Keep adds an event that must not be lost. It stores the event in the transaction, so the event
// exists exactly if the change commits. Without a receiver for the type, it stores nothing.
func Keep(tx record.Tx, t *Type, values ...Value) error {
	b := Of(tx)
	if !b.Wants(t) {
		return nil
	}
	s := b.stream
	if level := s.options.FeatureLevel; level != nil && level() < KeptLevel {
		b.Add(t, values...)
		return nil
	}
	key := s.newKey()
	line := Line(key.ID, key.Time, t, values...)
	doc := pack.AppendBytes(pack.AppendString(pack.AppendMap(nil, 1), "line"), line)
	for to := range s.options.Receivers.All() {
		if err := tx.Put(Table, &record.Row{Key: key.RowKey(to), Doc: doc}); err != nil {
			return err
		}
	}
	return nil
}

// Receivers returns the receivers that want events of type t.
func (s *Stream) Receivers(t *Type) Receivers {
	if s == nil || !s.wanted[t] {
		return 0
	}
	return s.options.Receivers
}

// newKey returns a unique key with the present time. The batch's time would not do: it is from
// before the transaction waited for its locks, so a refund could precede its purchase.
func (s *Stream) newKey() Key {
	var key Key
	for {
		last := s.lastKept.Load()
		key.Time = max(s.options.Clock.Micros(), last+1)
		if s.lastKept.CompareAndSwap(last, key.Time) {
			break
		}
	}
	s.options.Random(key.ID[:8])
	binary.BigEndian.PutUint64(key.ID[8:], uint64(key.Time))
	return key
}
