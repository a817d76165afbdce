package leaderboard

import (
	"context"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// These functions hide a board's stripes from callers that may block, such as modules. Those that
// take a grid.Calls must not be recorded by a job, whose history cannot store a partial reply.

// queryInfo asks one slot for the info of a board or a stripe.
func queryInfo(ctx context.Context, calls grid.Calls, slot grid.Slot, key string) ([]byte, error) {
	r := InfoRequest{Board: key}
	return calls.Query(ctx, slot, KindInfo, r.Append(pack.AppendArray(nil, r.Fields())))
}

// readRoot returns a board's first stripe, given the layout that Boards.lookup has encoded.
func readRoot(name string, layout []byte) stripe {
	in := pack.NewCursor(layout)
	in.Array()
	return stripe{name: name, born: in.Int(), of: size(&in)}
}

// ReadSettings is like Info, but reads only one slot. The record counts of a striped board
// therefore cover only its first stripe.
func ReadSettings(ctx context.Context, calls grid.Calls, name string) (InfoReply, error) {
	if err := checkPublicName(name); err != nil {
		return InfoReply{}, err
	}
	home := grid.SlotOf(name)
	reply, err := queryInfo(ctx, calls, home, name)
	if err == grid.ErrPartial {
		root := readRoot(name, reply)
		reply, err = queryInfo(ctx, calls, home, root.key())
	}
	if err != nil {
		return InfoReply{}, err
	}
	in := pack.NewCursor(reply)
	return DecodeInfoReply(&in)
}

// CheckStripes returns nil if all of a board's stripes exist, so that it accepts every owner's
// scores. While some are still being created, the error satisfies StripesPending.
func CheckStripes(ctx context.Context, calls grid.Calls, name string) error {
	layout, err := queryInfo(ctx, calls, grid.SlotOf(name), name)
	if err != grid.ErrPartial {
		return err
	}
	root := readRoot(name, layout)
	return call.Each(root.of-1, func(i int) error {
		s := root
		s.number = i + 1
		key := s.key()
		_, err := queryInfo(ctx, calls, grid.SlotOf(key), key)
		if fault.CodeOf(err) == fault.NotFound {
			return notYet(beingCreated, name)
		}
		return err
	})
}

// StripesPending reports whether err means that the named board's stripes are still being created
// or deleted. The request had no effect, and can be retried.
func StripesPending(err error, name string) bool {
	return errors.Is(err, notYet(beingCreated, name)) || errors.Is(err, notYet(beingDeleted, name))
}

// ReadOwners splits an OwnersRequest into as many requests as the board's number of stripes
// requires, and joins the replies. OwnersMax and the size limit of a reply apply to the whole.
func ReadOwners(
	r OwnersRequest, stripes int, send func(*OwnersRequest) (PageReply, error),
) (PageReply, error) {
	perRequest := talliesMax / max(stripes, 1)
	if len(r.Owners) <= perRequest || len(r.Owners) > OwnersMax { // the latter is refused
		return send(&r)
	}
	var all PageReply
	metadataBytes := 0
	for owners := range slices.Chunk(r.Owners, perRequest) {
		page, err := send(&OwnersRequest{Board: r.Board, Owners: owners, Period: r.Period})
		if err != nil {
			return PageReply{}, err
		}
		for i := range page.Records {
			metadataBytes += len(page.Records[i].Metadata)
		}
		if metadataBytes > replyBytes {
			return PageReply{}, errReplySize
		}
		all.Total = page.Total
		all.Records = append(all.Records, page.Records...)
	}
	return all, nil
}
