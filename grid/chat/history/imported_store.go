package history

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/record"
)

// storeImported writes imported messages, which are grouped by channel and sorted by chat.Compare.
func storeImported(ctx context.Context, store record.Store, all []importedMessage) error {
	var late []insertion
	err := update(ctx, store, func(w *importWriter) (err error) {
		if err = lookUp(w.tx, all); err == nil {
			late, err = w.appendNew(w.replaceStored(all))
		}
		return err
	})
	for _, in := range late {
		for err == nil && len(in.messages) > 0 {
			before := in // the store may run a transaction more than once
			err = update(ctx, store, func(w *importWriter) (err error) {
				in, err = w.insert(before)
				return err
			})
		}
	}
	return err
}

// importWriter writes imported messages in one transaction.
type importWriter struct {
	tx    record.Tx
	added map[*record.Table][]*record.Row // new rows, which are inserted in bulk at the end
	err   error                           // the first failed write
}

// update runs f in a transaction.
func update(ctx context.Context, store record.Store, f func(*importWriter) error) error {
	return store.Update(ctx, func(tx record.Tx) error {
		w := importWriter{tx: tx, added: map[*record.Table][]*record.Row{}}
		if err := f(&w); err != nil {
			return err
		}
		for _, t := range []*record.Table{Table, IDs} {
			if w.err == nil && len(w.added[t]) > 0 {
				w.err = tx.(record.Adder).Add(t, w.added[t]...)
			}
		}
		return w.err
	})
}

// put stores a message under the given number, and indexes its id. Set isNew only if neither the
// number nor the id has a row yet.
func (w *importWriter) put(channel string, seq uint64, m chat.Message, isNew bool) {
	write := func(t *record.Table, row *record.Row) {
		if _, ok := w.tx.(record.Adder); ok && isNew {
			w.added[t] = append(w.added[t], row)
		} else if w.err == nil {
			w.err = w.tx.Put(t, row)
		}
	}
	m.Seq = seq
	write(Table, messageKey{channel, seq}.row(m.Revision, chat.Marshal(&m)))
	if !m.Removed && m.ImportedID != (grid.ID{}) {
		write(IDs, &record.Row{Key: idKey(channel, m.ImportedID),
			Columns: []record.Value{record.Uint(seq)}})
	}
}

// insertion holds the messages that remain to be added to one channel.
type insertion struct {
	channel  string
	messages []*importedMessage // sorted by chat.Compare
	unmoved  uint64             // the stored messages up to this number have not been renumbered
}

// replaceStored edits or removes the messages that are already archived, and returns the new ones.
func (w *importWriter) replaceStored(all []importedMessage) (added []insertion) {
	for i := range all {
		switch m, n := &all[i], len(added); {
		case m.isStored():
			m.Revision = m.stored.Revision
			w.put(m.channel, m.stored.Seq, m.Message, false)
		case m.Removed:
		case n > 0 && added[n-1].channel == m.channel:
			added[n-1].messages = append(added[n-1].messages, m)
		default:
			added = append(added, insertion{m.channel, []*importedMessage{m}, record.UintMax})
		}
	}
	return added
}

// appendNew adds messages at the end of their channels. It skips and returns the insertions that
// start before the channel's newest message.
func (w *importWriter) appendNew(all []insertion) (late []insertion, err error) {
	// Most channels are new. Looking up all first messages at once saves a query for each of them.
	keys := make([][]record.Value, len(all))
	for i := range all {
		keys[i] = messageKey{all[i].channel, 1}.values()
	}
	first, err := w.tx.GetMany(Table, keys...)
	if err != nil {
		return nil, err
	}
	for i, in := range all {
		last := uint64(0)
		if first[i] != nil {
			newest, _, err := w.readUnmoved(in, 1)
			if err != nil {
				return nil, err
			}
			if last = newest[0].Seq; chat.Compare(newest[0], &in.messages[0].Message) > 0 {
				late = append(late, in)
				continue
			}
		}
		for j, m := range in.messages {
			w.put(in.channel, last+1+uint64(j), m.Message, !m.indexed)
		}
	}
	return late, nil
}

// readUnmoved reads a page of a channel's messages backward from in.unmoved, and reports whether
// there may be older ones.
func (w *importWriter) readUnmoved(in insertion, limit int) ([]*chat.Message, bool, error) {
	key := messageKey{in.channel, in.unmoved}.values()
	page, err := w.tx.Scan(Table,
		record.Range{Prefix: key[:1:1], To: key[1:], Backward: true, Limit: limit})
	all := make([]*chat.Message, len(page.Rows))
	for i := 0; i < len(all) && err == nil; i++ {
		all[i], err = decodeRow(page.Rows[i])
	}
	return all, page.Next != nil, err
}

// insert merges new messages into a channel, working backward and renumbering the stored messages
// that follow them. It handles one page of stored messages, and returns the remaining work. The
// numbers that it frees hold removed messages meanwhile, so an interruption leaves the channel
// sorted and without gaps.
func (w *importWriter) insert(in insertion) (insertion, error) {
	stored, more, err := w.readUnmoved(in, record.RowsMax)
	if err != nil {
		return in, err
	}
	n, filler := uint64(len(in.messages)), chat.Message{Removed: true}
	for _, old := range stored {
		for ; n > 0 && chat.Compare(&in.messages[n-1].Message, old) >= 0; n-- {
			w.put(in.channel, old.Seq+n, in.messages[n-1].Message, false)
		}
		if n == 0 {
			break
		}
		w.put(in.channel, old.Seq+n, *old, false)
		in.unmoved, filler.Time, filler.ImportedID = old.Seq-1, old.Time, old.ImportedID
	}
	for i := range n {
		if !more { // the remaining messages are the channel's oldest
			filler = in.messages[i].Message
		}
		w.put(in.channel, in.unmoved+1+i, filler, false)
	}
	if in.messages = in.messages[:n]; !more {
		in.messages = nil
	}
	return in, nil
}
