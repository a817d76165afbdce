package history

import (
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/record"
)

// Exporter combines the archive with the messages and edits that slots have not archived yet. Call
// Unarchived for all slots, then Archived for all rows of Table, and then Finish.
type Exporter struct {
	// Each receives every message once, with its channel's key.
	Each func(channel string, m *chat.Message)

	pending map[messageKey][][]byte
}

// Unarchived adds a slot's backlog.
func (e *Exporter) Unarchived(rows []grid.ArchiveRow) {
	if e.pending == nil {
		e.pending = map[messageKey][][]byte{}
	}
	for _, r := range rows {
		key := messageKey{r.Key, r.Seq}
		e.pending[key] = append(e.pending[key], r.Message)
	}
}

// Archived exports a row of Table.
func (e *Exporter) Archived(row *record.Row) error {
	stored, err := messageIn(row.Doc)
	if err != nil {
		return err
	}
	return e.export(messageKey{string(row.Key[0].Bytes()), row.Key[1].Uint()}, stored)
}

// Finish exports the messages that the archive does not have.
func (e *Exporter) Finish() error {
	for key := range e.pending {
		if err := e.export(key, nil); err != nil {
			return err
		}
	}
	return nil
}

func (e *Exporter) export(key messageKey, stored []byte) (err error) {
	for _, newer := range e.pending[key] {
		if err == nil {
			stored, _, err = chat.Merge(stored, newer)
		}
	}
	if delete(e.pending, key); err == nil && stored != nil {
		var m chat.Message
		if m, err = chat.Unmarshal(stored); err == nil {
			e.Each(key.key, &m)
		}
	}
	if err != nil {
		return fmt.Errorf("message %d of %q: %w", key.seq, key.key, err)
	}
	return nil
}
