package history

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Table stores the archived messages. The record store must be opened with it and with Revisions.
var Table = &record.Table{
	Name: "chat_messages", Bulk: true,
	Key: []record.Column{
		{Name: "key", Type: record.TypeBytes}, {Name: "seq", Type: record.TypeUint},
	},
	Columns: []record.Column{
		{Name: "revision", Type: record.TypeUint}, {Name: "sender", Type: record.TypeUUID},
	},
	Indexes: []record.Index{{Name: bySender, Columns: []string{"sender"}}},
	Versions: []record.Version{
		{Level: 3, Defaults: []record.Value{record.UUID(unindexed)}, Indexes: 1},
	},
}

// Archived holds the table and functions that add archiving to the chat feature.
var Archived = grid.Archived{Table: Table, Others: []*record.Table{Revisions, IDs},
	OpenArchive: New, OnlyStored: OnlyStored, Recover: Recover}

// Limits on the rows and bytes that Archive.Store writes in one transaction. A single row may
// exceed the byte limit.
const (
	batchRowsMax  = 4 * record.RowsMax
	batchBytesMax = 2 << 20
)

// Archive stores chat messages in a record table. It implements grid.Archive.
type Archive struct {
	store    record.Store
	indexing chan struct{} // a semaphore that lets only one IndexSenders call run at a time
}

var _ grid.Archive = (*Archive)(nil)

// New returns an archive backed by store.
func New(store record.Store) grid.Archive {
	return &Archive{store: store, indexing: make(chan struct{}, 1)}
}

// Store writes new messages and edits to the table. It implements grid.Archive.
func (a *Archive) Store(rows []grid.ArchiveRow) error {
	b := batches.Get().(*batch)
	defer b.release()
	for len(rows) > 0 {
		n, bytes := 1, len(rows[0].Message)
		for n < min(len(rows), batchRowsMax) && bytes+len(rows[n].Message) <= batchBytesMax {
			bytes += len(rows[n].Message)
			n++
		}
		err := a.store.Update(context.Background(), func(tx record.Tx) error {
			return store(tx, rows[:n], b)
		})
		if err != nil {
			return fmt.Errorf("archive %d messages: %w", n, err)
		}
		rows = rows[n:]
	}
	return nil
}

// store archives a batch of messages in one transaction. Most messages are unedited, and an
// unedited message never replaces a stored one, so these are inserted without reading first.
func store(tx record.Tx, rows []grid.ArchiveRow, b *batch) error {
	if err := raiseRevisions(tx, rows); err != nil {
		return err
	}
	to, is := tx.(record.Adder)
	if !is {
		return merge(tx, rows)
	}
	changed := map[messageKey]bool{}
	for _, r := range rows {
		if r.Revision > 0 {
			changed[messageKey{r.Key, r.Seq}] = true
		}
	}
	var others []grid.ArchiveRow
	b.begin(rows)
	for _, r := range rows {
		if changed[messageKey{r.Key, r.Seq}] {
			others = append(others, r)
			continue
		}
		message, whole, err := chat.Merge(nil, r.Message)
		if err != nil {
			return fmt.Errorf("message %d of %q: %w", r.Seq, r.Key, err)
		}
		if whole {
			b.add(r.Key, r.Seq, message)
		}
	}
	if len(others) > 0 {
		if err := merge(tx, others); err != nil {
			return err
		}
	}
	return to.Add(Table, b.rows...)
}

// batch builds the table rows for new messages. Its buffers are pooled, because allocating a
// megabyte several times a second would double the cost of processing the rows.
type batch struct {
	rows   []*record.Row
	room   []record.Row
	values []record.Value
	docs   []byte
	key    string // the channel key of the last row added

}

var batches = sync.Pool{New: func() any { return new(batch) }}

// begin empties the batch's buffers and reserves capacity for the given messages.
func (b *batch) begin(all []grid.ArchiveRow) {
	bytes := 0
	for i := range all {
		bytes += len(all[i].Message) + documentBytes
	}
	b.rows = slices.Grow(b.rows[:0], len(all))
	b.room = slices.Grow(b.room[:0], len(all))[:len(all)]
	b.values = slices.Grow(b.values[:0], 4*len(all))
	b.docs = slices.Grow(b.docs[:0], bytes)
}

// release returns the batch to the pool. Its rows must no longer be in use.
func (b *batch) release() {
	clear(b.values) // let the channel keys be garbage collected
	b.key = ""
	batches.Put(b)
}

func (b *batch) add(key string, seq uint64, message []byte) {
	n, from := len(b.values), len(b.docs)
	if n > 0 && key == b.key {
		b.values = append(b.values, b.values[n-4])
	} else {
		b.values = append(b.values, record.Bytes([]byte(key)))
	}
	b.key = key
	b.values = append(b.values, record.Uint(seq), record.Uint(0), senderColumn(message))
	b.docs = appendDocument(b.docs, message)
	r := &b.room[len(b.rows)]
	r.Key, r.Columns = b.values[n:n+2:n+2], b.values[n+2:n+4:n+4]
	r.Doc = b.docs[from:len(b.docs):len(b.docs)]
	b.rows = append(b.rows, r)
}

// messageKey identifies a message: its channel and its number.
type messageKey struct {
	key string
	seq uint64
}

func (p messageKey) values() []record.Value {
	return []record.Value{record.Bytes([]byte(p.key)), record.Uint(p.seq)}
}

func (p messageKey) row(revision uint64, message []byte) *record.Row {
	return &record.Row{Key: p.values(), Doc: appendDocument(nil, message),
		Columns: []record.Value{record.Uint(revision), senderColumn(message)}}
}

// storedMessage holds an archived message while incoming edits are merged into it.
type storedMessage struct {
	messageKey
	message  []byte // nil if the message is not in the archive
	revision uint64
	changed  bool
}

// merge combines each incoming message or edit with the archived version, and writes the messages
// that changed.
func merge(tx record.Tx, rows []grid.ArchiveRow) error {
	all, err := load(tx, rows)
	if err != nil {
		return err
	}
	at := make(map[messageKey]*storedMessage, len(all))
	for i := range all {
		at[all[i].messageKey] = &all[i]
	}
	for _, r := range rows {
		k := at[messageKey{r.Key, r.Seq}]
		message, changed, err := chat.Merge(k.message, r.Message)
		if err != nil {
			return fmt.Errorf("message %d of %q: %w", r.Seq, r.Key, err)
		}
		if changed {
			k.message, k.revision, k.changed = message, r.Revision, true
		}
	}
	for i := range all {
		if k := &all[i]; k.changed {
			if err := tx.Put(Table, k.row(k.revision, k.message)); err != nil {
				return err
			}
		}
	}
	return nil
}

// load reads the archived version of each message that the incoming rows refer to. It batches the
// reads to save database round trips.
func load(tx record.Tx, rows []grid.ArchiveRow) ([]storedMessage, error) {
	all := make([]storedMessage, 0, len(rows))
	keys := make([][]record.Value, 0, len(rows))
	seen := make(map[messageKey]bool, len(rows))
	for _, r := range rows {
		if p := (messageKey{r.Key, r.Seq}); !seen[p] {
			seen[p] = true
			all, keys = append(all, storedMessage{messageKey: p}), append(keys, p.values())
		}
	}
	stored := make([]*record.Row, 0, len(keys))
	for some := range slices.Chunk(keys, record.RowsMax) {
		rows, err := tx.GetMany(Table, some...)
		if err != nil {
			return nil, err
		}
		stored = append(stored, rows...)
	}
	for i, row := range stored {
		if row == nil {
			continue
		}
		k, err := &all[i], error(nil)
		if k.message, err = messageIn(row.Doc); err != nil {
			return nil, fmt.Errorf("message %d of %q: %w", k.seq, k.key, err)
		}
	}
	return all, nil
}

// Read passes a range of a channel's messages to the callback. It implements grid.Archive.
func (a *Archive) Read(
	key string, r grid.ArchiveRange, each func(seq uint64, message []byte) bool,
) error {
	if r.From > r.To || r.From > record.UintMax {
		return nil
	}
	rows := record.Range{
		Prefix:   []record.Value{record.Bytes([]byte(key))},
		From:     []record.Value{record.Uint(r.From)},
		To:       []record.Value{record.Uint(min(r.To, record.UintMax))},
		Backward: r.Backward,
	}
	for left := r.Limit; left > 0; {
		rows.Limit = min(left, record.RowsMax)
		page, err := a.page(rows)
		if err != nil {
			return fmt.Errorf("read messages of %q: %w", key, err)
		}
		for _, row := range page.Rows {
			message, err := messageIn(row.Doc)
			if err != nil {
				return fmt.Errorf("message %v of %q: %w", row.Key[1], key, err)
			}
			if !each(row.Key[1].Uint(), message) {
				return nil
			}
		}
		if left -= len(page.Rows); page.Next == nil {
			return nil
		}
		rows.After = page.Next
	}
	return nil
}

func (a *Archive) page(r record.Range) (page record.Page, err error) {
	err = a.store.View(context.Background(), func(rd record.Reader) (err error) {
		record.Preload(rd, record.Read{Table: Table, Range: r})
		page, err = rd.Scan(Table, r)
		return err
	})
	return page, err
}

// field is the name of the field that holds the chat message in a database row's document.
const field = "message"

// documentBytes is how many bytes a database document adds to the message that it wraps.
const documentBytes = 1 + 1 + len(field)

var errNoMessage = errors.New("the archive's row has no message")

// appendDocument wraps an encoded message in a database document, and appends the document to b.
func appendDocument(b, message []byte) []byte {
	return append(pack.AppendString(pack.AppendMap(b, 1), field), message...)
}

// messageIn returns the chat message in a database document, without copying it. It skips any other
// fields, which a later version may add.
func messageIn(doc []byte) ([]byte, error) {
	in := pack.NewCursor(doc)
	var message []byte
	for range in.Map() {
		if string(in.String()) == field {
			message = in.Raw()
		} else {
			in.Skip()
		}
	}
	if in.Done() != nil || message == nil {
		return nil, errNoMessage
	}
	return message, nil
}
