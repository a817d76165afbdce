package history

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// IDs maps the original ids of imported messages to their numbers. The row of a removed message may
// be outdated, so readers must compare the id of the message that they find.
var IDs = &record.Table{
	Name: "chat_imported_ids", Bulk: true,
	Key: []record.Column{
		{Name: "key", Type: record.TypeBytes}, {Name: "id", Type: record.TypeUUID},
	},
	Columns: []record.Column{{Name: "seq", Type: record.TypeUint}},
}

// Imported is the set through which chat messages are imported from Nakama.
var Imported = &bulk.Set{Name: "chat_messages", Read: readImported, Write: writeImported,
	Ordered: true, Describe: func(key []byte) string {
		m, _ := parseItemKey(key)
		return fmt.Sprintf("message %v", m.ImportedID)
	}}

// ImportedItem returns a message's key and value in Imported, or an error if it exceeds a limit.
// The key consists of the slot, the channel's key after the low byte of its length,
// the time and the id.
func ImportedItem(channel string, m *chat.Message) (key, value []byte, err error) {
	key = append(append(make([]byte, 0, 64), byte(len(channel))), channel...)
	key = append(binary.BigEndian.AppendUint64(key, uint64(m.Time)), m.ImportedID[:]...)
	return bulk.SlotKey(grid.SlotOf(channel), key), itemValue(*m), chat.CheckImported(channel, m)
}

// itemValue encodes a message with constants in place of the numbers that its channel assigns.
func itemValue(m chat.Message) []byte {
	m.Seq, m.Revision = 1, 0
	return chat.Marshal(&m)
}

// importedMessage is a message that an import reads or writes.
type importedMessage struct {
	chat.Message
	channel string
	stored  *chat.Message // the archived message with the same id, or nil
	indexed bool          // the table IDs has a row for the id
}

// parseItemKey returns a removed message with the channel, time and id from an item's key.
func parseItemKey(key []byte) (m importedMessage, err error) {
	const head, tail = 2 + 1, 8 + len(grid.ID{})
	n := len(key) - tail
	if n <= head {
		return m, fault.New(fault.InvalidArgument, "the key of an imported message is too short")
	}
	m.channel, m.ImportedID = string(key[head:n]), grid.ID(key[n+8:])
	m.Time, m.Removed = int64(binary.BigEndian.Uint64(key[n:])), true
	return m, nil
}

// isStored reports whether the archive has a message with the same id and time.
func (m *importedMessage) isStored() bool { return m.stored != nil && m.stored.Time == m.Time }

func idKey(channel string, id grid.ID) []record.Value {
	return []record.Value{record.Bytes([]byte(channel)), record.UUID(id)}
}

// decodeRow decodes a row of Table.
func decodeRow(row *record.Row) (*chat.Message, error) {
	stored, docErr := messageIn(row.Doc)
	m, err := chat.Unmarshal(stored)
	if err := cmp.Or(docErr, err); err != nil {
		return nil, fmt.Errorf("message %v of %q: %w", row.Key[1], row.Key[0].Bytes(), err)
	}
	return &m, nil
}

// lookUp sets the fields stored and indexed of up to record.RowsMax messages.
func lookUp(r record.Reader, all []importedMessage) error {
	ids := make([][]record.Value, len(all))
	for i := range all {
		ids[i] = idKey(all[i].channel, all[i].ImportedID)
	}
	rows, err := r.GetMany(IDs, ids...)
	if err != nil {
		return err
	}
	var indexed []*importedMessage
	var keys [][]record.Value
	for i, row := range rows {
		if all[i].stored, all[i].indexed = nil, row != nil; row != nil {
			indexed = append(indexed, &all[i])
			keys = append(keys, []record.Value{ids[i][0], row.Columns[0]})
		}
	}
	if rows, err = r.GetMany(Table, keys...); err != nil {
		return err
	}
	for i, row := range rows {
		if row == nil {
			continue
		}
		if m, err := decodeRow(row); err != nil {
			return err
		} else if m.ImportedID == indexed[i].ImportedID {
			indexed[i].stored = m
		}
	}
	return nil
}

// Find returns the number of an imported message, or 0. It implements chat.Finder.
func (a *Archive) Find(ctx context.Context, key string, id grid.ID) (uint64, error) {
	one := []importedMessage{{channel: key, ImportedID: id}}
	err := a.store.View(ctx, func(r record.Reader) error { return lookUp(r, one) })
	if err != nil || one[0].stored == nil {
		return 0, err
	}
	return one[0].stored.Seq, nil
}

func readImported(ctx context.Context, s *grid.Services, keys [][]byte) (_ [][]byte, err error) {
	all, values := make([]importedMessage, len(keys)), make([][]byte, len(keys))
	for i, key := range keys {
		if all[i], err = parseItemKey(key); err != nil {
			return nil, err
		}
	}
	err = s.Records.View(ctx, func(r record.Reader) error { return lookUp(r, all) })
	for i := range all {
		if m := &all[i]; m.isStored() && !m.stored.Removed {
			values[i] = itemValue(*m.stored)
		}
	}
	return values, err
}

func writeImported(ctx context.Context, s *grid.Services, items []bulk.Item) (err error) {
	all := make([]importedMessage, len(items))
	for i, item := range items {
		m := &all[i]
		if *m, err = parseItemKey(item.Key); err == nil && item.Value != nil {
			m.Message, err = chat.Unmarshal(item.Value)
		}
		if err := cmp.Or(err, chat.CheckImported(m.channel, &m.Message)); err != nil {
			return err
		}
	}
	release := func() error {
		key := func(i int) []byte { return items[i].Key }
		return bulk.BySlot(len(items), key, func(slot grid.Slot, from, to int) error {
			var channels []string
			for i := from; i < to; i++ {
				channels = append(channels, all[i].channel)
			}
			return chat.Release(ctx, s.Calls, slot, slices.Compact(channels))
		})
	}
	if err := release(); err != nil {
		return err
	}
	if err := storeImported(ctx, s.Records, all); err != nil {
		return err
	}
	return release() // a slot may have loaded a channel in the meantime
}
