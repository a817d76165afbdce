package conform

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

// releasedMessages returns the chat table as releases before feature level 3 define it.
func releasedMessages() *record.Table {
	return &record.Table{Name: "chat_messages",
		Key: []record.Column{
			{Name: "key", Type: record.TypeBytes}, {Name: "seq", Type: record.TypeUint}},
		Columns: []record.Column{{Name: "revision", Type: record.TypeUint}}}
}

// chatArchive is the chat archive in a store that can be reopened.
type chatArchive struct {
	*testing.T
	*history.Archive
	reopen Reopen
	store  gridtest.CountingStore
	last   uint64 // the number of the latest message
}

func (a *chatArchive) must(err error) {
	if a.Helper(); err != nil {
		a.Fatal(err)
	}
}

func (a *chatArchive) open(level uint64, tables ...*record.Table) {
	var err error
	a.store.Store, err = a.reopen(level, tables...)
	a.must(err)
	a.Archive = history.New(&a.store).(*history.Archive)
}

// messages returns the next n messages from a user.
func (a *chatArchive) messages(user byte, n int) []grid.ArchiveRow {
	rows := make([]grid.ArchiveRow, n)
	for i := range rows {
		a.last++
		e := chat.MessageEvent{Key: "\x01room",
			Message: chat.Message{Seq: a.last, Time: 1, Sender: grid.ID{user}, Content: "hello"}}
		in := pack.NewCursor(e.Append(nil))
		in.Array()
		in.Skip()
		rows[i] = grid.ArchiveRow{Key: e.Key, Seq: a.last, Message: in.Raw()}
	}
	return rows
}

// say archives n messages from a user.
func (a *chatArchive) say(user byte, n int) {
	a.must(history.New(a.store.Store).Store(a.messages(user, n)))
}

// sayUnindexed stores up to record.RowsMax messages from a user without the sender column.
func (a *chatArchive) sayUnindexed(table *record.Table, user byte, n int) {
	current, err := memory.New(history.Table, history.Revisions)
	a.must(err)
	a.must(history.New(current).Store(a.messages(user, n)))
	var page record.Page
	a.must(current.View(a.Context(), func(r record.Reader) (err error) {
		page, err = r.Scan(history.Table, record.Range{Limit: n})
		return err
	}))
	a.must(a.store.Update(a.Context(), func(tx record.Tx) error {
		for _, row := range page.Rows {
			old := &record.Row{Key: row.Key, Columns: row.Columns[:1], Doc: row.Doc}
			if err := tx.Put(table, old); err != nil {
				return err
			}
		}
		return nil
	}))
}

// expect checks the number of a user's messages.
func (a *chatArchive) expect(user byte, want int) {
	got := 0
	for cursor, more := []byte(nil), true; more; more = cursor != nil {
		rows, next, err := a.Sent(a.Context(), grid.ID{user}, cursor)
		a.must(err)
		got, cursor = got+len(rows), next
	}
	if a.Helper(); got != want {
		a.Errorf("user %d has %d messages, want %d", user, got, want)
	}
}

// senders checks that an upgrade indexes existing chat messages by sender. Exporting or deleting a
// user's messages must then read only that user's rows.
func senders(t *testing.T, reopen Reopen) {
	a := &chatArchive{T: t, reopen: reopen}
	released := releasedMessages()
	a.open(2, released)
	a.sayUnindexed(released, 1, 600)
	a.sayUnindexed(released, 1, 600)
	a.sayUnindexed(released, 2, 5)
	a.sayUnindexed(released, 4, 5)

	a.open(3, history.Table, history.Revisions)
	a.must(a.DeleteUser(t.Context(), grid.ID{4})) // before anything has filled in the index
	a.say(1, 300)
	a.say(2, 5)
	a.store.Rows.Store(0)
	a.expect(2, 10)
	a.must(a.DeleteUser(t.Context(), grid.ID{2}))
	a.expect(2, 0)
	a.expect(4, 0)
	if rows := a.store.Rows.Load(); rows != 30 {
		t.Errorf("exporting and deleting 10 messages read %d rows, want 30", rows)
	}
	a.expect(1, 1500)

	a.open(4, history.Table, history.Revisions) // the embedded store now writes block entries
	a.say(1, 300)
	a.say(2, 250)
	a.expect(1, 1800)
	a.must(a.DeleteUser(t.Context(), grid.ID{1}))
	a.expect(1, 0)
	a.expect(2, 250)
}
