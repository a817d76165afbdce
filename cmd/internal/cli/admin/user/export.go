package user

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/jsontext"
	"github.com/thronggrid/throng/grid/fault"
)

const exportHelp = `Export all of a player's data as one JSON object, for example to answer a
legal data access request.

The object has the same fields as 'throng admin user show -o json', plus the
lists "ledger", "objects", "friends", "groups", "notifications", "records",
"messages", "matches" (turn-based only), "purchases" and "subscriptions".

Changes made during the export may or may not be included. A user id works even
if it has no account.`

func newExport() *cobra.Command {
	o := command{leftovers: true}
	cmd := &cobra.Command{
		Use: "export", Short: "Export all of a player's data as JSON", Long: exportHelp,
		Example: "  throng admin user export ann > ann.json",
	}
	o.setUp(cmd, o.export)
	return cmd
}

func (o *command) export(cmd *cobra.Command, who *account.FindReply) error {
	v := viewOf(who)
	if err := o.add(cmd, v, who.User); err != nil {
		return err
	}
	head, err := json.Marshal(v)
	if err != nil {
		return err
	}
	w := &document{to: cmd.OutOrStdout()}
	w.write(head[:len(head)-1])
	e := exporter{cmd.Context(), &o.Client, who.User}
	for _, list := range []struct {
		name string
		page func(cursor []byte) (items []any, next []byte, err error)
	}{
		{"ledger", e.ledger}, {"objects", e.objects},
		{"friends", e.friends}, {"groups", e.groups}, {"notifications", e.notifications},
		{"records", e.records}, {"messages", e.messages}, {"matches", e.matches},
		{"purchases", e.purchases(false)}, {"subscriptions", e.purchases(true)},
	} {
		w.begin(list.name)
		for cursor, more := []byte(nil), true; more; more = cursor != nil {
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
		_, w.err = w.to.Write(jsontext.Printable(b))
	}
}

func (w *document) begin(list string) {
	w.write(fmt.Appendf(nil, ",\n%q:[", list))
	w.comma = false
}

func (w *document) add(item any) {
	b, err := json.Marshal(item)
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
