// Package export writes all of a player's data as one JSON object. Its field names are stable, and
// its integers are JSON numbers. Lists are streamed page by page, so memory use is bounded, and
// changes made meanwhile may or may not be included.
package export

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/backend"
)

// Source runs an operation with a backend's rights, and returns the encoded reply.
type Source func(*grid.Op, grid.Request) ([]byte, error)

func read[Q grid.Request, R any](s Source, op grid.Operation[Q, R], q Q) (reply R, _ error) {
	b, err := s(&op.Op, q)
	if err != nil {
		return reply, err
	}
	return op.Decode(new(pack.NewCursor(b)))
}

// Callbacks returns the stores' notifications about a purchase that have yet to reach the game.
type Callbacks func(*purchase.Purchase) ([]*purchase.Notification, error)

// list is a member of the export whose items are read page by page.
type list struct {
	name string
	page func(cursor []byte) (items []any, next []byte, err error)
}

// lists returns the lists that have hand-written readers.
func (e exporter) lists(waiting Callbacks) []list {
	return []list{
		{"ledger", e.ledger}, {"objects", e.objects},
		{"friends", e.friends}, {"groups", e.groups}, {"notifications", e.notifications},
		{"records", e.records}, {"messages", e.messages}, {"matches", e.matches},
		{"purchases", e.purchases(false, waiting)}, {"subscriptions", e.purchases(true, waiting)},
	}
}

// Write writes a player's export. For a user without an account, only who.User needs to be set.
func Write(to io.Writer, source Source, waiting Callbacks, who *account.FindReply) error {
	v := NewAccount(who)
	if err := source.Complete(v, who.User); err != nil {
		return err
	}
	head, err := json.Marshal(v)
	if err != nil {
		return err
	}
	e := exporter{source, who.User, backend.ListedMessages{}}
	if err := e.checkPeriods(); err != nil {
		return err
	}
	w := &document{to: to}
	w.write(head[:len(head)-1])
	lists := e.lists(waiting)
	for _, op := range exposed {
		lists = append(lists, e.listOf(op))
	}
	for _, list := range lists {
		w.begin(list.name)
		for cursor, more := []byte(nil), true; more && w.err == nil; more = cursor != nil {
			var items []any
			items, cursor, err = list.page(cursor)
			if fault.CodeOf(err) == fault.FailedPrecondition {
				err = nil // a cluster without a database has no record tables to export
			}
			if err != nil {
				return fmt.Errorf("export the player's %s: %w", list.name, err)
			}
			for _, item := range items {
				w.add(item)
			}
		}
		w.write([]byte("]"))
	}
	w.write([]byte("}\n"))
	return w.err
}

// document streams a JSON object of lists item by item, because the lists can be very long.
type document struct {
	to    io.Writer
	comma bool // the next item needs a leading comma
	err   error
}

func (w *document) write(b []byte) {
	if w.err == nil {
		_, w.err = w.to.Write(jsonscan.Printable(b))
	}
}

func (w *document) begin(list string) {
	w.write(fmt.Appendf(nil, ",\n%q:[", list))
	w.comma = false
}

func (w *document) add(item any) {
	b, err := marshal(item)
	if err != nil && w.err == nil {
		w.err = err
	}
	if w.comma {
		w.write([]byte(","))
	}
	w.write([]byte("\n"))
	w.write(b)
	w.comma = true
}
