package chat

import (
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Query executes one chat query and appends the reply to the out buffer. If it returns
// grid.ErrPartial, the reply holds only the in-memory messages, and Op.Complete must add the
// archived ones. Any other error is a *fault.Error, and leaves the buffer unmodified. Queries may
// run concurrently with each other, but not with Apply.
func (c *Channels) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	if kind == KindKeys {
		return walk.AppendKeys(out, body, &c.byKey)
	}
	in := pack.NewCursor(body)
	n := in.Array()
	reply, err := out, in.Err()
	if err == nil {
		reply, err = c.query(kind, &in, n, out)
	}
	switch {
	case errors.Is(err, grid.ErrPartial):
		return reply, err
	case err != nil:
		return out, fault.Of(err)
	}
	return reply, nil
}

func (c *Channels) query(kind grid.Kind, in *pack.Cursor, n int, out []byte) ([]byte, error) {
	switch kind {
	case KindHistory:
		var q historyQuery
		if err := q.decode(in, n); err != nil {
			return out, err
		}
		return c.history(&q, out)
	case KindInfo:
		var q infoQuery
		if err := q.decode(in, n); err != nil {
			return out, err
		}
		if q.archive && c.MayBeEvicted(q.key) {
			return append(out, evictedReply...), grid.ErrPartial
		}
		return c.info(&q, out), nil
	case kindReleased:
		var r releaseCommand
		err := r.decode(in, n)
		return c.released(&r, out), err
	case kindSentHere, kindSentUnarchived:
		return c.sent(in, n, kind == kindSentHere, out)
	}
	return out, fault.New(fault.Unimplemented, "chat has no query %#04x", uint16(kind))
}

// Last returns the sequence numbers of a channel's latest message and of its latest edit or
// removal. Each is 0 if there is none. Last may run concurrently with queries.
func (c *Channels) Last(key []byte) (message, change uint64) {
	if x, ok := c.byKey.Get(pack.View(key)); ok {
		return x.last, x.changes
	}
	return 0, 0
}

func (c *Channels) info(q *infoQuery, out []byte) []byte {
	var first, last uint64
	if x, ok := c.byKey.Get(pack.View(q.key)); ok {
		first, last = x.oldestOf(q.archive), x.last
	}
	return appendInfo(out, first, last)
}

// appendInfo appends an InfoReply.
func appendInfo(out []byte, first, last uint64) []byte {
	return pack.AppendUint(pack.AppendUint(pack.AppendArray(out, 2), first), last)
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
func (c *Channels) history(q *historyQuery, out []byte) ([]byte, error) {
	x, ok := c.byKey.Get(pack.View(q.key))
	if !ok && q.archive && c.MayBeEvicted(q.key) {
		return append(out, evictedReply...), grid.ErrPartial
	}
	if !ok {
		return appendPage(out, 0, 0, nil), nil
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
	rows, err := q.seeAll(rows)
	if err != nil {
		return out, err
	}
	if below.From == 0 || below.From > below.To {
		return appendPage(out, oldest, x.last, rows), nil
	}
	return x.appendPartialPage(out, oldest, below, rows), grid.ErrPartial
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
func appendPage(out []byte, first, last uint64, rows [][]byte) []byte {
	out = pack.AppendUint(pack.AppendUint(pack.AppendArray(out, 3), first), last)
	return appendRows(out, rows)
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

// appendPartialPage encodes the in-memory part of a history page, together with the range of
// messages that must still be read from the archive.
func (x *channel) appendPartialPage(
	out []byte, first uint64, below grid.ArchiveRange, rows [][]byte,
) []byte {
	out = pack.AppendUint(pack.AppendUint(pack.AppendArray(out, 6), first), x.last)
	out = pack.AppendUint(pack.AppendUint(out, below.From), below.To)
	var amended [][]byte
	for _, a := range x.amended {
		if m, err := parse(a); err == nil && below.From <= m.Seq && m.Seq <= below.To {
			amended = append(amended, a)
		}
	}
	return appendRows(appendRows(out, amended), rows)
}
