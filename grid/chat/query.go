package chat

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

var queries = grid.Handlers[*Channels]{
	kindReleased: grid.Query((*Channels).released),
	kindExpiring: grid.Query((*Channels).expiring),
	kindSentHere: func(c *Channels, _ *grid.Turn, body, out []byte) ([]byte, error) {
		return c.sent(body, true, out)
	},
	kindSentUnarchived: func(c *Channels, _ *grid.Turn, body, out []byte) ([]byte, error) {
		return c.sent(body, false, out)
	},
	KindKeys: func(c *Channels, _ *grid.Turn, body, out []byte) ([]byte, error) {
		return walk.AppendKeys(out, body, &c.byKey)
	},
}

// Query executes one chat query and appends the reply to the out buffer. If it returns
// grid.ErrPartial, the reply holds only the in-memory messages, and Op.Complete must add the
// archived ones. Any other error is a *fault.Error, and leaves the buffer unmodified. Queries may
// run concurrently with each other, but not with Apply.
func (c *Channels) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	switch kind { // these return a reply together with grid.ErrPartial, which a Handler cannot
	case KindHistory:
		return c.history(body, out)
	case KindInfo:
		return c.info(body, out)
	}
	return queries.Run(c, "chat has no query", nil, kind, body, out)
}

// Last returns the sequence numbers of a channel's latest message and of its latest edit or
// removal. Each is 0 if there is none. Last may run concurrently with queries.
func (c *Channels) Last(key []byte) (message, change uint64) {
	if x, ok := c.byKey.Get(pack.View(key)); ok {
		return x.last, x.changes
	}
	return 0, 0
}

func (c *Channels) info(body, out []byte) ([]byte, error) {
	q, err := decodeInfoQuery(new(pack.NewCursor(body)))
	if err != nil {
		return out, fault.Of(err)
	}
	if q.archive && c.MayBeEvicted(q.key) {
		return append(out, evictedReply...), grid.ErrPartial
	}
	var r InfoReply
	if x, ok := c.byKey.Get(pack.View(q.key)); ok {
		r = InfoReply{x.oldestOf(q.archive), x.last, q.change(x.changes)}
	}
	return appendInfoReply(out, r), nil
}

// oldestOf returns the number of the channel's oldest readable message. Archived messages count
// only if the archive argument is true.
func (x *channel) oldestOf(archive bool) uint64 {
	if archive && x.oldest != 0 {
		return x.oldest
	}
	return x.first()
}

// history reads a page of a channel's in-memory messages. It returns grid.ErrPartial if the page
// also needs archived messages.
func (c *Channels) history(body, out []byte) ([]byte, error) {
	q, err := decodeHistoryQuery(new(pack.NewCursor(body)))
	if err != nil {
		return out, fault.Of(err)
	}
	x, ok := c.byKey.Get(pack.View(q.key))
	if !ok && q.archive && c.MayBeEvicted(q.key) {
		return append(out, evictedReply...), grid.ErrPartial
	}
	if !ok {
		return appendPage(out, InfoReply{}, nil), nil
	}
	first, oldest := x.first(), x.oldestOf(q.archive)
	var rows [][]byte
	var below grid.ArchiveRange // message numbers to read from the archive; may be empty
	if q.backward {
		to := x.last
		if q.from != 0 {
			to = min(to, q.from)
		}
		rows = x.before(to, q.limit)
		if len(rows) < q.limit && (len(rows) == 0 || to-uint64(len(rows)) < first) {
			below = grid.ArchiveRange{From: oldest, To: min(to, first-1)}
		}
	} else {
		from := max(q.from, oldest)
		rows = x.from(max(from, first), q.limit)
		below = grid.ArchiveRange{From: from, To: first - 1}
	}
	if rows, err = q.seeAll(rows); err != nil {
		return out, fault.Of(err)
	}
	change := q.change(x.changes)
	if below.From == 0 || below.From > below.To {
		return appendPage(out, InfoReply{oldest, x.last, change}, rows), nil
	}
	p := partialPage{oldest, x.last, below.From, below.To, x.amendedIn(below), rows, change}
	return appendPartialPage(out, p), grid.ErrPartial
}

// from returns the channel's recent messages, starting at number seq. It returns at most limit
// messages and HistoryBytesMax bytes.
func (x *channel) from(seq uint64, limit int) [][]byte {
	if seq > x.last {
		return nil
	}
	from := int(seq - x.first())
	rows := x.tail.window(from, min(from+limit, x.tail.len()))
	n, left := 0, HistoryBytesMax
	for n < len(rows) && (n == 0 || len(rows[n]) <= left) {
		left -= len(rows[n])
		n++
	}
	return rows[:n]
}

// before returns the channel's recent messages in ascending order, ending at number seq. It returns
// at most limit messages and HistoryBytesMax bytes.
func (x *channel) before(seq uint64, limit int) [][]byte {
	if seq < x.first() {
		return nil
	}
	to := int(seq-x.first()) + 1
	rows := x.tail.window(max(to-limit, 0), to)
	n, left := len(rows), HistoryBytesMax
	for n > 0 && (n == len(rows) || len(rows[n-1]) <= left) {
		n--
		left -= len(rows[n])
	}
	return rows[n:]
}

// appendPage appends a HistoryReply.
func appendPage(out []byte, of InfoReply, rows [][]byte) []byte {
	fields := 3
	if of.Change != 0 {
		fields++
	}
	out = pack.AppendArray(out, fields)
	out = pack.AppendUint(out, of.First)
	out = pack.AppendUint(out, of.Last)
	out = appendRows(out, rows)
	if of.Change != 0 {
		out = pack.AppendUint(out, of.Change)
	}
	return out
}

func appendRows(out []byte, rows [][]byte) []byte {
	size := 0
	for _, row := range rows {
		size += len(row)
	}
	// Grow the buffer in one step, because a page can be as large as 256 KiB.
	out = slices.Grow(pack.AppendArray(out, len(rows)), size)
	for _, row := range rows {
		out = append(out, row...)
	}
	return out
}

// amendedIn returns the pending edits of the archived messages in a range.
func (x *channel) amendedIn(r grid.ArchiveRange) (amended [][]byte) {
	for _, a := range x.amended {
		if m, err := parse(a); err == nil && r.From <= m.Seq && m.Seq <= r.To {
			amended = append(amended, a)
		}
	}
	return amended
}
