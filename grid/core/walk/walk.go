// Package walk lists data that may be in any slot, such as a user's leaderboard records. It queries
// all slots and returns the results in pages.
package walk

import (
	"context"
	"encoding/binary"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// PageBytes is the approximate size of a page, and of one slot's reply.
const PageBytes = 64 << 10

// Request asks for a page of a user's data from all slots.
//
//codec:generate request command read=ReadRequest
type Request struct {
	User   grid.ID `codec:"user"`
	Cursor []byte  `codec:"cursor"` // Next from the previous page; nil for the first page
}

// Page is the reply to a Request. A short or empty page need not be the last.
//
//codec:generate reply append=AppendPage decode=DecodePage
type Page struct {
	Items [][]byte `codec:"raw"`    // msgpack values; after decoding, they alias the input
	Next  []byte   `codec:"cursor"` // cursor for the next page; nil on the last page
}

func appendRaw(b, value []byte) []byte { return append(b, value...) }

func readRaw(in *pack.Cursor) []byte { return in.Raw() }

// Decode decodes a page, using the callback to decode each item. An item is an array with at least
// the given number of fields.
func Decode[T any](
	in *pack.Cursor, fields int, read func(*pack.Cursor) (T, error),
) (all []T, next []byte, err error) {
	page, err := DecodePage(in)
	if err != nil {
		return nil, nil, err
	}
	for _, item := range page.Items {
		in := pack.NewCursor(item)
		more := in.Fields(fields)
		v, err := read(&in)
		if err == nil {
			err = in.End(more)
		}
		if err != nil {
			return nil, nil, err
		}
		all = append(all, v)
	}
	return all, page.Next, nil
}

// numberBytes is the size of the slot number at the start of a cursor.
const numberBytes = 2

var errCursor = fault.New(fault.InvalidArgument,
	"invalid cursor: pass the cursor from the previous page unchanged")

// Slots fills a page with a user's data in the order of the slots. The query of the given kind
// must take a Request and return a Page.
func Slots(
	ctx context.Context, c grid.Calls, kind grid.Kind, r *Request,
) (page Page, err error) {
	at, place := 0, r.Cursor
	if place != nil {
		if len(place) < numberBytes {
			return page, errCursor
		}
		at, place = int(binary.BigEndian.Uint16(place)), place[numberBytes:]
		if len(place) == 0 {
			place = nil
		}
	}
	first, err := firstReplies(ctx, c, kind, r.User, at)
	if err != nil {
		return page, err
	}
	for size := 0; at < grid.Slots; {
		if size >= PageBytes {
			page.Next = append(binary.BigEndian.AppendUint16(nil, uint16(at)), place...)
			break
		}
		reply := first[at]
		if reply == nil || place != nil {
			body := appendRequest(nil, Request{r.User, place})
			reply, err = c.Query(ctx, grid.Slot(at), kind, body)
			if err != nil {
				return page, err
			}
		}
		some, err := DecodePage(new(pack.NewCursor(reply)))
		if err != nil {
			return page, err
		}
		page.Items = append(page.Items, some.Items...)
		size += len(reply)
		place = some.Next
		if place == nil {
			at++
		}
	}
	return page, nil
}

// firstReplies returns the first reply of each slot after a given one, as far as they are needed to
// fill a page. The other slots' entries are nil.
func firstReplies(
	ctx context.Context, c grid.Calls, kind grid.Kind, user grid.ID, after int,
) ([][]byte, error) {
	replies := make([][]byte, grid.Slots)
	bytes := 0
	last := grid.Slot(grid.Slots - 1) // the page ends here at the latest
	return replies, call.Survey{
		Kind:   kind,
		Body:   func() []byte { return appendRequest(nil, Request{User: user}) },
		Wanted: func(slot grid.Slot) bool { return int(slot) > after && slot <= last },
		Result: func(slot grid.Slot, reply []byte) error {
			if slot <= last {
				replies[slot] = reply
				bytes += len(reply)
			}
			for bytes-len(replies[last]) >= PageBytes {
				bytes -= len(replies[last])
				replies[last] = nil
				last--
			}
			return nil
		},
	}.Run(ctx, c)
}
