package leaderboard

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// stepChunks is how many chunks one step of a sweep writes, which takes about a millisecond.
const stepChunks = 16

// swappedPeriodsMax is the most past periods of a board that moves to disk as a whole.
const swappedPeriodsMax = 1000

// freezer is the progress of a sweep that moves old periods to disk (cold.go).
type freezer struct {
	board  string  // the board at which the sweep continues
	period int     // the index in its past periods
	owned  *period // the start of a list of periods that the sweep has copied in generation gen
	gen    uint64
	set    *ranking.Set // the records being frozen; any change to a past period replaces its set
	cold   *coldRecords // the result so far
	saved  int64        // the memory that cold periods save, on the boards before this one
}

// isLarge reports whether the board is too large to move to disk as a whole.
func (x *board) isLarge() bool {
	return len(x.past) > swappedPeriodsMax || (boardCodec{}).Size(x) > swappedBytesMax ||
		x.hasCold()
}

func (x *board) hasCold() bool {
	return slices.ContainsFunc(x.past, func(p period) bool { return p.cold != nil })
}

// nextToFreeze returns the index of the next past period that belongs on disk and is not there, or
// -1. The latest one stays in memory while the board is in use, because games often show it.
func (x *board) nextToFreeze(from int) int {
	if len(x.past) == 0 || isShadow(x.name) || from == 0 && !x.isLarge() {
		return -1
	}
	old := len(x.past)
	if x.now.end != 0 {
		old, _ = x.findPast(x.now.end)
		old--
	}
	for i := from; i < old; i++ {
		if c := x.past[i].cold; c == nil || c.inMemory {
			return i
		}
	}
	return -1
}

// freezeSome does a small part of a sweep, and reports whether it must be called again.
func (b *Boards) freezeSome(disk swap.Disk) (more bool) {
	f := &b.freezer
	var x *board
	b.byName.AscendInMemory(f.board, func(name string, each *board) bool {
		if name != f.board {
			f.board, f.period = name, 0
		}
		if at := each.nextToFreeze(f.period); at >= 0 {
			x, f.period = each, at
		} else {
			f.saved += each.savedBytes()
		}
		return x == nil
	})
	if x == nil || disk == nil {
		b.savedBytes, *f = f.saved, freezer{}
		return false
	}
	p := x.past[f.period]
	if p.cold != nil {
		c := *p.cold
		c.chunks, p.cold = slices.Clone(c.chunks), &c
		if !c.store(disk) {
			*f = freezer{} // the disk is full
			return false
		}
	} else {
		if f.set != p.set {
			f.set, f.cold = p.set, newColdRecords(p.len())
		}
		if x.addChunks(f.cold, &p, disk, stepChunks); f.cold.count < p.len() {
			return true
		}
		p.set, p.notes, p.cold, f.set, f.cold = nil, nil, f.cold, nil, nil
	}
	// Copying the list for each of its periods would take quadratic time.
	if x = b.writableHead(x); f.owned != &x.past[0] || f.gen != b.gen {
		x.past = slices.Clone(x.past)
		f.owned, f.gen = &x.past[0], b.gen
	}
	x.past[f.period], b.hasCold = p, true
	return true
}

func newColdRecords(records int) *coldRecords {
	n := (records + chunkRecords - 1) / chunkRecords
	c := &coldRecords{chunks: make([]chunk, 0, n), index: make([][]uint32, n)}
	for i := range c.index {
		c.index[i] = make([]uint32, 0, min(records, chunkRecords*9/8))
	}
	return c
}

// addChunks encodes up to n further chunks of p into c. They stay in memory if disk is nil or full.
func (x *board) addChunks(c *coldRecords, p *period, disk swap.Disk, n int) {
	for ; n > 0 && c.count < p.len(); n-- {
		k, first := chunk{count: min(chunkRecords, p.len()-c.count)}, true
		rows := x.newChunk(p, c.count, k.count, func(l *ranking.Line) {
			if first {
				k.from, first = l.Record, false
			}
			bucket, entry, _ := c.locate(&l.Owner)
			c.index[bucket] = append(c.index[bucket], entry|uint32(len(c.chunks)))
		})
		if k.rows = swap.Put(nil, rows); !k.store(disk) {
			c.inMemory = true
		}
		c.chunks, c.count = append(c.chunks, k), c.count+k.count
	}
}

// store moves a chunk to disk. It returns false if disk is nil or full.
func (k *chunk) store(disk swap.Disk) bool {
	if !k.onDisk && disk != nil {
		if piece := disk.Put(k.rows.Bytes()); piece != nil {
			k.rows, k.onDisk = piece, true
		}
	}
	return k.onDisk
}

// store moves some chunks that are in memory to disk. It returns false if the disk is full.
func (c *coldRecords) store(disk swap.Disk) bool {
	left := 4 * stepChunks // they are already encoded
	for i := range c.chunks {
		if k := &c.chunks[i]; !k.onDisk {
			if left--; left < 0 {
				return true
			}
			if !k.store(disk) {
				return false
			}
		}
	}
	c.inMemory = false
	return true
}

// freezeRestored encodes a period that was just read from a snapshot, so that a restore does not
// need memory for the board's whole history. Boards.Swap then moves it to disk.
func (x *board) freezeRestored(p *period) {
	c := newColdRecords(p.len())
	x.addChunks(c, p, nil, len(c.index))
	p.set, p.notes, p.cold = nil, nil, c
}

// savedBytes estimates the memory that the board's cold periods save.
func (x *board) savedBytes() (n int64) {
	for i := range x.past {
		if p := &x.past[i]; p.cold != nil {
			n += int64(max(0, p.len()*(recordBytes-indexBytes)+p.extraBytes-
				len(p.cold.chunks)*chunkBytes))
		}
	}
	return n
}

// readsColdPeriod reports whether a query needs the disk. The cursor is after the board's key, and
// fields counts that key.
func (b *Boards) readsColdPeriod(
	kind grid.Kind, key string, in *pack.Cursor, fields int, reader *grid.ID,
) bool {
	x, _, err := b.lookup(key, nil)
	if err != nil || len(x.past) == 0 {
		return false
	}
	skipped := 0 // the fields between the key and the period
	switch kind {
	case KindInfo:
		return *reader != grid.ID{} // a shadow-banned reader's records are placed in each period
	case KindPage, KindAround:
		skipped = 2
	case KindOwners:
		skipped = 1
	case kindTally:
	default:
		return true // a new kind of query is safe until it is listed here
	}
	if fields <= 1+skipped || in.End(skipped) != nil {
		return false
	}
	end := in.Int()
	if kind == KindPage && fields > 2+skipped && !in.Nil() {
		if c, err := x.sort.readCursor(in.Bytes()); err == nil {
			end = c.period
		}
	}
	p := x.period(end)
	return p != nil && p.cold != nil
}
