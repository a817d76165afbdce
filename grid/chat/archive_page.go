package chat

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// partialPage is a slot's reply when a history page also needs older messages from the archive. A
// message leaves memory only after it is archived, so the later read from the archive finds all
// missing messages.
//
//codec:generate append=appendPartialPage decode=decodePartialPage
type partialPage struct {
	first, last uint64   // the numbers of the channel's oldest and newest message
	from, to    uint64   // the message numbers to read from the archive
	amended     [][]byte `codec:"rows"`      // pending edits to apply to the archived messages
	rows        [][]byte `codec:"rows"`      // the page's newer messages, which were in memory
	change      uint64   `codec:"omitempty"` // the channel's latest revision
}

// readRows reads an array of encoded messages, without copying or validating them.
func readRows(in *pack.Cursor) [][]byte {
	n := in.Array()
	rows := make([][]byte, 0, min(n, HistoryMessagesMax))
	for range n {
		rows = append(rows, in.Raw())
	}
	return rows
}

// completer adds archived messages to history pages that a slot could not fill from memory.
type completer struct {
	archive grid.Archive
	clock   clock.Clock // for timeouts when reading evicted channels; may be nil
}

// history completes a chat.history reply with messages from the archive. It implements
// grid.Op.Complete.
func (c completer) history(body, partial, out []byte) ([]byte, error) {
	q, err := decodeHistoryQuery(new(pack.NewCursor(body)))
	if err != nil {
		return out, fault.Of(err)
	}
	var p partialPage
	if string(partial) == evictedReply {
		if p, err = c.evictedPage(&q); err != nil {
			return out, err
		}
	} else if p, err = decodePartialPage(new(pack.NewCursor(partial))); err != nil {
		return out, fault.New(fault.Internal, "decode partial history page: %v", err)
	}
	rows, err := c.page(&q, &p)
	if err != nil {
		return out, fault.Of(err)
	}
	return appendPage(out, InfoReply{p.first, p.last, p.change}, rows), nil
}

// page returns the messages of a page: the archived ones, followed by the in-memory ones.
func (c completer) page(q *historyQuery, p *partialPage) ([][]byte, error) {
	g := pageBuilder{viewer: q.viewer, amended: p.amended, left: HistoryBytesMax}
	g.From, g.To, g.Limit, g.Backward = p.from, p.to, q.limit, q.backward
	if q.backward {
		g.takeAll(p.rows)
	}
	newer := len(g.rows)
	r := g.ArchiveRange
	r.Limit -= newer
	if err := c.archive.Read(string(q.key), r, g.each); err != nil {
		return nil, errArchiveRead(err)
	}
	if g.err != nil {
		return nil, g.err
	}
	if q.backward {
		slices.Reverse(g.rows[newer:])
		return slices.Concat(g.rows[newer:], g.rows[:newer]), nil
	}
	g.takeAll(p.rows)
	return g.rows, nil
}

func errArchiveRead(err error) error {
	if cause, ok := errors.AsType[*fault.Error](err); ok && cause.Retry > 0 {
		return &fault.Error{Code: fault.Unavailable, Retry: max(cause.Retry, retryArchive),
			Message: "cannot read the chat archive: " + cause.Message}
	}
	return &fault.Error{Code: fault.Unavailable, Retry: retryArchive,
		Message: fmt.Sprintf("cannot read the chat archive: %v; retry later", err)}
}

// pageBuilder collects the messages of a history page, up to the page's count and size limits.
type pageBuilder struct {
	rows              [][]byte
	left              int      // bytes still available in the page
	full              bool     // a message did not fit, so later messages are rejected too
	grid.ArchiveRange          // the message numbers still to read, and the maximum message count
	amended           [][]byte // edits and removals that the archive may not have yet
	viewer
	err error
}

// take adds a message to the page. It returns false if the message does not fit.
func (g *pageBuilder) take(row []byte) bool {
	g.full = g.full || len(g.rows) >= g.Limit || len(g.rows) > 0 && len(row) > g.left
	if g.full {
		return false
	}
	g.left -= len(row)
	g.rows = append(g.rows, row)
	return true
}

func (g *pageBuilder) takeAll(rows [][]byte) {
	for _, row := range rows {
		if !g.take(row) {
			return
		}
	}
}

// each is the callback for Archive.Read. It applies any pending edits to an archived message and
// adds the message to the page.
func (g *pageBuilder) each(seq uint64, message []byte) bool {
	if seq < g.From || seq > g.To {
		g.err = fault.New(fault.Internal,
			"the archive returned message %d, outside the requested range %d to %d",
			seq, g.From, g.To)
		return false
	}
	if g.Backward {
		g.To = seq - 1
	} else {
		g.From = seq + 1
	}
	row := bytes.Clone(message)
	for _, a := range g.amended {
		m, err := parse(a)
		if err == nil && m.Seq != seq {
			continue
		}
		if err == nil {
			row, _, err = Merge(row, a)
		}
		if err != nil {
			g.err = fault.New(fault.Internal, "apply changes to message %d: %v", seq, err)
			return false
		}
	}
	if !g.take(row) {
		return false
	}
	last := &g.rows[len(g.rows)-1]
	*last, g.err = g.see(row)
	return g.err == nil
}
