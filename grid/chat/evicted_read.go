package chat

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Queries do not load an evicted channel. The slot returns evictedReply with grid.ErrPartial, and
// the caller's node reads the whole answer from the archive.

// evictedReply is the partial reply for a channel that may have been evicted: an empty array.
const evictedReply = "\x90"

// info answers chat.info for an evicted channel. It implements grid.Op.Complete.
func (c completer) info(body, _, out []byte) ([]byte, error) {
	q, err := decodeInfoQuery(new(pack.NewCursor(body)))
	if err != nil {
		return out, fault.Of(err)
	}
	info, err := c.bounds(q.key)
	if err != nil {
		return out, err
	}
	info.Change = q.change(info.Change)
	return appendInfoReply(out, info), nil
}

// evictedPage returns the range of an evicted channel's messages that a history query asks for.
func (c completer) evictedPage(q *historyQuery) (p partialPage, err error) {
	info, err := c.bounds(q.key)
	p = partialPage{first: info.First, last: info.Last, change: q.change(info.Change)}
	p.from, p.to = max(p.first, 1), p.last
	if !q.backward {
		p.from = max(p.from, q.from)
	} else if q.from != 0 {
		p.to = min(p.last, q.from)
	}
	return p, err
}

// bounds describes a channel's archived messages. The reply is zero if there are none.
func (c completer) bounds(key []byte) (InfoReply, error) {
	from, ok := c.archive.(ChannelReader)
	if !ok {
		return InfoReply{}, grid.ErrEvicted
	}
	ctx := context.Background()
	if c.clock != nil {
		var cancel func()
		ctx, cancel = clock.WithTimeout(ctx, c.clock, grid.LoadTimeMax)
		defer cancel()
	}
	s, err := from.Channel(ctx, string(key), 1)
	switch {
	case err != nil && ctx.Err() != nil:
		return InfoReply{}, grid.ErrEvicted
	case err != nil:
		return InfoReply{}, errArchiveRead(err)
	case len(s.Newest) == 0:
		return InfoReply{}, nil
	}
	return InfoReply{s.Oldest, seqOf(s.Newest[0]), s.Changes}, nil
}
