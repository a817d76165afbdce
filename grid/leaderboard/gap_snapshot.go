package leaderboard

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// gapHead follows the reference in formGap.
//
//codec:generate append=appendGapHead decode=decodeGapHead
type gapHead struct {
	since        int64
	pinned       bool
	hidden       uint64
	hiddenPinned bool
	changes      uint64
}

func (g *gap) encode(e *pack.Encoder) {
	head := gapHead{since: g.since, pinned: g.pinned, hidden: uint64(g.hidden.count),
		hiddenPinned: g.hidden.pinned, changes: uint64(len(g.changes))}
	e.End(appendGapHead(e.Begin(), head))
	e.Values(g.hidden.rows)
	for _, c := range g.changes {
		e.End(appendDeferred(e.Begin(), c))
	}
}

// decodeGap reads a period in formGap.
func (x *board) decodeGap(d *pack.Decoder, p *period, count int) error {
	var store segment.Store = noSegments{}
	if d.Segments != nil {
		store = d.Segments
	}
	if err := x.decodeReference(d, store, p, count); err != nil {
		return err
	}
	head, err := decodeGapHead(d.Next())
	if err != nil {
		return err
	}
	g := &gap{since: head.since, pinned: head.pinned}
	g.hidden, err = x.decodeHidden(d, head)
	if err != nil {
		return err
	}
	for range head.changes {
		c, err := decodeDeferred(d.Next())
		if err != nil {
			return err
		}
		if !c.isDeferrable() {
			return fmt.Errorf("an invalid deferred change of kind %#x", c.kind)
		}
		g.changes = append(g.changes, c)
	}
	p.becomeGap(PeriodID{x.name, p.end}, g)
	return nil
}

func (c *change) isDeferrable() bool {
	if c.kind == kindDeleteOwner {
		return len(c.body) == len(grid.ID{})
	}
	return slices.Contains(deferrable, c.kind)
}

// decodeHidden reads and validates a gap's hidden records.
func (x *board) decodeHidden(d *pack.Decoder, head gapHead) (hiddenRows, error) {
	if head.hidden > BoardRecordsMax {
		return hiddenRows{}, ranking.ErrSize
	}
	h := hiddenRows{count: int(head.hidden), pinned: head.hiddenPinned}
	for range h.count {
		in := d.Next()
		h.rows = append(h.rows, in.Raw()...)
		if in.Err() != nil {
			return h, in.Err()
		}
	}
	in := pack.NewCursor(h.rows)
	next := func() *pack.Cursor { return &in }
	return h, x.decodeRecords(next, new(period), h.count, anySize)
}

// noSegments is the store of a decoder without one. All its files are missing.
type noSegments struct{}

func (noSegments) Create() (segment.Sink, error) { return nil, errors.ErrUnsupported }

func (noSegments) Open(info segment.Info) segment.File { return missingFile{info} }

type missingFile struct{ info segment.Info }

func (f missingFile) Info() segment.Info { return f.info }

func (missingFile) ReadAt([]byte, int64) (int, error) { return 0, fs.ErrNotExist }

func (missingFile) Fail(cause error) error { return cause }
