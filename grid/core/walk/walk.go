// Package walk lists data that may be in any slot, such as a user's leaderboard records. It queries
// all slots and returns the results in pages.
package walk

import (
	"context"
	"encoding/binary"
	"sync/atomic"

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
	query := func(slot grid.Slot, cursor []byte) ([]byte, error) {
		return c.Query(ctx, slot, kind, appendRequest(nil, Request{r.User, cursor}))
	}
	// Most slots have nothing, and thousands of round trips in a row would take a second. Fetch the
	// first replies of the later slots concurrently, until they are enough to fill the page.
	first := make([][]byte, grid.Slots)
	var fetched atomic.Int64
	err = call.EachSlot(func(slot grid.Slot) (err error) {
		if int(slot) > at && fetched.Load() < PageBytes {
			first[slot], err = query(slot, nil)
			fetched.Add(int64(len(first[slot])))
		}
		return err
	})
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
			if reply, err = query(grid.Slot(at), place); err != nil {
				return page, err
			}
		}
		some, err := DecodePage(new(pack.NewCursor(reply)))
		if err != nil {
			return page, err
		}
		page.Items = append(page.Items, some.Items...)
		if size, place = size+len(reply), some.Next; place == nil {
			at++
		}
	}
	return page, nil
}
