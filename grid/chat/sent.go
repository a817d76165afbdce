package chat

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/pack"
)

// Sent lists the stored messages that one user has sent, across all channels. It requires the
// server key.
var Sent = grid.Operation[*walk.Request, SentReply]{
	Kind: KindSent, Name: "chat.sent", ServerOnly: true, Decode: decodeSentReply}

// SentReply is a page of a user's messages. A message that changes during pagination may appear
// twice.
//
//codec:generate decode=decodeSentReply
type SentReply struct {
	Messages []SentMessage
	Next     []byte `codec:"cursor"` // the cursor for the next page, or nil on the last page
}

// SentMessage is a message together with its channel. Encoding: [stream, message].
type SentMessage struct {
	Key     string `is:"stream"` // the channel's stream
	Message `codec:"message"`
}

func appendSent(items [][]byte, key string, message []byte) [][]byte {
	item := grid.AppendStream(pack.AppendArray(nil, 2), key)
	return append(items, append(item, message...))
}

// sentReader lists a user's messages in two phases: first from the memory of all slots, then from
// the archive. The first byte of a cursor identifies the phase.
type sentReader struct {
	calls   grid.Calls
	archive grid.Archive // nil if the cluster has no archive
}

const (
	fromTails = iota
	fromArchive
)

func serveSent(s *sentReader) grid.Op {
	op := grid.Operation[*walk.Request, walk.Page]{Op: Sent.Typed()}
	return op.ServedBy(walk.ReadRequest, s.page, walk.AppendPage)
}

func (s *sentReader) page(
	ctx context.Context, _ *grid.Caller, r *walk.Request,
) (page walk.Page, err error) {
	from := fromTails
	if len(r.Cursor) > 0 {
		from, r.Cursor = int(r.Cursor[0]), r.Cursor[1:]
	}
	if from == fromTails {
		kind := kindSentHere
		if s.archive != nil {
			kind = kindSentUnarchived
		}
		page, err = walk.Slots(ctx, s.calls, kind, r)
		if err != nil || page.Next != nil {
			page.Next = append([]byte{fromTails}, page.Next...)
			return page, err
		}
		r.Cursor = nil
	}
	if s.archive == nil {
		return page, nil
	}
	rows, next, err := s.archive.Sent(ctx, r.User, r.Cursor)
	if err != nil {
		return page, errArchiveRead(err)
	}
	// The messages just read from memory may have been archived since, so skip archive rows that
	// duplicate them.
	tails := page.Items
	for _, row := range rows {
		page.Items = appendSent(page.Items, row.Key, row.Message)
		last := len(page.Items) - 1
		same := func(item []byte) bool { return bytes.Equal(item, page.Items[last]) }
		if slices.ContainsFunc(tails, same) {
			page.Items = page.Items[:last]
		}
	}
	if next != nil {
		page.Next = append([]byte{fromArchive}, next...)
	}
	return page, nil
}

// sent lists a user's in-memory messages in this slot. Messages that are already archived are
// included only if the all argument is true. The pagination cursor is a message number followed by
// a channel key.
func (c *Channels) sent(body []byte, all bool, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	r, err := walk.ReadRequest(&in, in.Array())
	if err != nil {
		return out, err
	}
	key, after := "", uint64(0)
	if len(r.Cursor) > 8 {
		key, after = string(r.Cursor[8:]), binary.BigEndian.Uint64(r.Cursor)
	}
	var page walk.Page
	if !c.HasUser(r.User) {
		return walk.AppendPage(out, page), nil
	}
	size := 0
	c.byKey.Ascend(key, func(at string, x *channel) bool {
		for i, stored := range x.tail.from(0) {
			seq := x.first() + uint64(i)
			if !all && seq <= x.messages.done || at == key && seq <= after ||
				SenderOf(stored) != r.User {
				continue
			}
			page.Items = appendSent(page.Items, at, stored)
			if size += len(stored); size >= walk.PageBytes {
				page.Next = append(binary.BigEndian.AppendUint64(nil, seq), at...)
				return false
			}
		}
		return true
	})
	return walk.AppendPage(out, page), nil
}
