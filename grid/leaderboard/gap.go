package leaderboard

import (
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
)

// A command cannot fail on one replica alone, and a damaged file must not stop the other commands.
// A replica therefore suspends a sealed period that it cannot read. The period becomes a gap: reads
// of it fail, and its changes are deferred. A repair (gap_repair.go) applies them to an intact
// copy, which gives the period that the other replicas have.

// gap is the state of a suspended period, besides its sealedRecords. It is immutable, except that
// the newest version appends to changes.
type gap struct {
	since   int64 // the slot's logical time up to which the period has all changes
	pinned  bool  // as the period was then; its own field follows the changes, for expiry
	hidden  hiddenRows
	changes []change
}

// hiddenRows holds the records of shadow-banned players in a gap's period. They leave the shadow
// board, because deferred changes move records between the two in their order.
type hiddenRows struct {
	rows   []byte // encoded as in a snapshot
	count  int
	pinned bool
}

func (h *hiddenRows) has(owner *grid.ID) bool {
	for _, row := range splitRows(h.rows) {
		if grid.ID(ownerOf(row)) == *owner {
			return true
		}
	}
	return false
}

// A command that changes closed periods must get its boards from boardsToChange, and its query must
// use needsCommand. A repair runs it again, on a board that has only the gap's period. It must
// therefore treat each period by itself, use nothing of the Turn but its time and level, and do no
// harm if it is repeated. Its reply and its error are discarded then.

// deferrable lists the kinds of such commands. Snapshots store them, so a new one needs a feature
// level.
var deferrable = []grid.Kind{
	kindDeleteOwner, kindRename, kindPlace, kindCorrect, kindImportRecords, KindKeep,
}

// change is a deferred command.
//
//codec:generate append=appendDeferred decode=decodeDeferred
type change struct {
	at    int64 // orders it against copies of the period; equals stamp unless time was set back
	stamp int64
	level uint64
	kind  grid.Kind
	body  []byte
}

func newChange(t *grid.Turn, kind grid.Kind, body []byte) change {
	if !slices.Contains(deferrable, kind) {
		panic(fmt.Sprintf("a snapshot could not load a deferred change of kind %#x", kind))
	}
	return change{at: t.Stamp, stamp: t.Stamp, level: t.FeatureLevel, kind: kind, body: body}
}

// deferredMax limits the deferred changes of one slot, which take about 100 bytes each. Beyond it,
// deletions, renames and shadow bans wait for a repair.
const deferredMax = 1 << 20

// PeriodID names a past period. Its Key is the board's name, plus a suffix for a stripe.
type PeriodID closed.ID

// Board returns the name of the period's board.
func (id PeriodID) Board() string { return displayName(id.Key) }

func (id PeriodID) String() string {
	end := time.Unix(id.End, 0).UTC().Format(time.RFC3339)
	text := fmt.Sprintf("the period of board %q that ended at %s", id.Board(), end)
	if s, isStripe := parseStripe(id.Key); isStripe {
		text += fmt.Sprintf(" (stripe %d)", s.number)
	}
	return text
}

var _ closed.State = (*Boards)(nil)

// Gaps appends the suspended periods.
func (b *Boards) Gaps(all []closed.Gap) []closed.Gap {
	b.eachSealed(func(x *board, p *period) {
		if p.gap != nil {
			all = append(all, closed.Gap{ID: closed.ID{Key: x.name, End: p.end}, Records: p.len(),
				File: p.sealed.file.Info(), Deferred: len(p.gap.changes)})
		}
	})
	return all
}

// eachSealed calls f for each period that is in a file. It must not change the boards.
func (b *Boards) eachSealed(f func(*board, *period)) {
	if !b.hasSealed {
		return
	}
	b.byName.AscendInMemory("", func(_ string, x *board) bool {
		for i := range x.past {
			if x.past[i].isOnDisk() {
				f(x, &x.past[i])
			}
		}
		return true
	})
}

func (p *period) isOnDisk() bool { return p.sealed != nil && p.sealed.file.Info().OnDisk() }

// failOnGap panics like a read of the first suspended period, if there is one.
func (b *Boards) failOnGap() {
	b.eachSealed(func(_ *board, p *period) { p.sealed.file.failIfSuspended() })
}

// Suspend turns the periods with a damaged file into gaps, and reports whether there were any. The
// stamp is the slot's logical time. It needs exclusive access to b, which may be a clone.
func (b *Boards) Suspend(stamp int64, isDamaged func(segment.Name) bool) bool {
	var damaged []PeriodID
	b.eachSealed(func(x *board, p *period) {
		if p.gap == nil && isDamaged(p.sealed.file.Info().Name) {
			damaged = append(damaged, PeriodID{x.name, p.end})
		}
	})
	for _, id := range damaged {
		b.gen++ // a clone shares its boards with the original
		b.suspend(id, stamp)
	}
	return len(damaged) > 0
}

// suspend turns a sealed period into a gap, unless it is one.
func (b *Boards) suspend(id PeriodID, since int64) {
	x, _ := b.byName.Get(id.Key)
	if x.period(id.End).gap != nil {
		return
	}
	hidden := b.takeHidden(x, id.End)
	x = b.writablePast(x)
	p := x.period(id.End)
	p.becomeGap(id, &gap{since: since, pinned: p.pinned, hidden: hidden})
}

// writablePast returns a version of the board whose list of past periods is safe to modify.
func (b *Boards) writablePast(x *board) *board {
	x = b.writableHead(x)
	x.past = slices.Clone(x.past)
	return x
}

// becomeGap makes every read of a sealed period fail.
func (p *period) becomeGap(id PeriodID, g *gap) {
	sealed := *p.sealed
	sealed.file = &periodFile{File: sealed.file.File, tableAt: sealed.file.tableAt}
	sealed.file.suspended = fault.New(fault.DataLoss,
		"%v is damaged; see 'throng admin status'", id)
	p.sealed = &sealed
	p.gap = g
}

// takeHidden removes a past period from the shadow board of x, and returns its records.
func (b *Boards) takeHidden(x *board, end int64) (hidden hiddenRows) {
	s := b.shadow(x)
	if s == nil {
		return hidden
	}
	i, found := s.findPast(end)
	if !found {
		return hidden
	}
	p := &s.past[i]
	lines := make([]ranking.Line, p.len())
	for _, line := range lines[:p.set.Read(0, lines)] {
		hidden.rows = s.appendRow(hidden.rows, &line, p.note(&line.Owner))
	}
	hidden.count = p.len()
	hidden.pinned = p.pinned
	b.replacePast(s, end, nil)
	return hidden
}

// replacePast replaces, adds or, if p is nil or empty, removes the past period with the given end.
func (b *Boards) replacePast(x *board, end int64, p *period) {
	due := x.due()
	b.records -= x.records()
	b.extraBytes -= x.extraBytes()
	b.savedBytes -= x.savedBytes()

	x = b.writablePast(x)
	i, found := x.findPast(end)
	if found {
		x.past = slices.Delete(x.past, i, i+1)
	}
	if p != nil && p.len() > 0 {
		x.past = slices.Insert(x.past, i, *p)
	}

	b.records += x.records()
	b.extraBytes += x.extraBytes()
	b.savedBytes += x.savedBytes()
	b.setTimer(x, due)
	b.dropEmptyShadow(x)
}

// deferChange suspends periods, and adds a change to them. The list is ordered by board.
func (b *Boards) deferChange(periods []PeriodID, c change) {
	for _, id := range periods {
		b.suspend(id, c.at-1)
	}
	var x *board
	for _, id := range periods {
		if x == nil || x.name != id.Key {
			x, _ = b.byName.Get(id.Key)
			x = b.writablePast(x)
		}
		p := x.period(id.End)
		p.gap = p.gap.with(c)
	}
}

// with returns the gap's next version.
func (g *gap) with(c change) *gap {
	next := *g
	next.changes = append(next.changes, c)
	return &next
}

// canRead calls read, and reports whether the segments that it needed were readable.
func canRead(read func()) bool {
	_, err := tryFind(func() bool {
		read()
		return true
	})
	return err == nil
}

// tryFind calls find, and returns a failed read of a segment as an error.
func tryFind(find func() bool) (found bool, err error) {
	defer segment.Catch(&err)
	return find(), nil
}

// boardsToChange returns the boards on which a command must change an owner's records. It first
// reads what the command will need of each sealed period, and defers c for those where that fails.
func (b *Boards) boardsToChange(owner *grid.ID, c change) (boards []*board) {
	var unreadable []PeriodID
	b.byName.Ascend("", ownerTag(owner), func(item boardItem) bool {
		x := item.Value()
		hasRecord := x.now.has(owner)
		for i := range x.past {
			p := &x.past[i]
			found, err := tryFind(func() bool { return b.findForChange(x, p, owner) })
			if err != nil {
				unreadable = append(unreadable, PeriodID{x.name, p.end})
			}
			hasRecord = hasRecord || found
		}
		if hasRecord {
			boards = append(boards, x)
		}
		return true
	})
	if len(unreadable) == 0 {
		return boards
	}
	b.deferChange(unreadable, c)
	return b.boardsOf(owner, b.byName.Len()) // deferring has replaced some boards
}

// findForChange is like period.has, but fails on a gap. It also reads the chunk into which the
// owner's hidden record would move.
func (b *Boards) findForChange(x *board, p *period, owner *grid.ID) bool {
	if p.sealed == nil {
		return p.has(owner)
	}
	if _, found := p.sealed.find(owner); found {
		return true
	}
	if s := b.shadow(x); s != nil && s.hasRecord(p.end, owner) {
		x.withRow(p.sealed, owner, s.rowOf(s.period(p.end), owner))
	}
	return false
}

// needsCommand answers a query that asks whether a command would change a player's records. If a
// period cannot be read, the answer is yes, so that the command is deferred for it.
func (b *Boards) needsCommand(search func() bool) bool {
	gaps, deferred := 0, 0
	b.eachSealed(func(_ *board, p *period) {
		if p.gap != nil {
			gaps++
			deferred += len(p.gap.changes)
		}
	})
	if deferred >= deferredMax {
		b.failOnGap()
	}
	if gaps > 0 {
		return true
	}
	found, err := tryFind(search)
	return found || err != nil
}

// rewindGaps keeps the deferred changes in order with later copies, when the slot's logical time is
// set back to now.
func (b *Boards) rewindGaps(now int64) {
	for _, g := range b.Gaps(nil) {
		x, _ := b.byName.Get(g.ID.Key)
		p := b.writablePast(x).period(g.ID.End)
		next := *p.gap
		next.since = min(next.since, now-1)
		next.changes = slices.Clone(next.changes)
		for i := range next.changes {
			next.changes[i].at = min(next.changes[i].at, now)
		}
		p.gap = &next
	}
}
