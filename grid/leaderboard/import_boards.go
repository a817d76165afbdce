package leaderboard

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// importBoards creates, updates or deletes boards for an import. It emits no events and queues no
// jobs.
func (b *Boards) importBoards(t *grid.Turn, c importBatch) (err error) {
	all, count := make([]ImportedBoard, len(c.items)), b.byName.Len()-b.stripes-b.shadows
	for i, item := range c.items {
		r, put := &all[i], len(item.value) > 0
		if put {
			*r, err = decodeImportedBoard(new(pack.NewCursor(item.value)))
		}
		if r.Name = string(item.key); put {
			err = cmp.Or(err, r.check())
		}
		if err := cmp.Or(err, checkPublicName(r.Name)); err != nil {
			return err
		}
		switch x, found := b.byName.Get(r.Name); {
		case found && x.isStriped():
			return fault.New(fault.FailedPrecondition,
				"board %q exists and has stripes: delete it, then repeat the import", r.Name)
		case !found && put:
			count++
		}
	}
	if count > BoardsPerSlotMax {
		return fault.New(fault.ResourceExhausted,
			"the import needs more than %d boards in one slot", BoardsPerSlotMax)
	}
	for i := range all {
		b.importBoard(t, &all[i], len(c.items[i].value) == 0)
	}
	return nil
}

// importBoard creates or deletes one board. If the board exists, it keeps its records.
func (b *Boards) importBoard(t *grid.Turn, r *ImportedBoard, deleted bool) {
	var shadow *board
	old, found := b.get(r.Name)
	if found {
		shadow = b.shadow(old)
		old.updateCatalog(t, false)
		b.drop(old)
	}
	if deleted {
		return
	}
	x := &board{gen: b.gen, name: r.Name, settings: r.settings(), entrants: r.Entrants}
	keep := NakamaKeep(x.schedule, t.Stamp/second)
	if t.FeatureLevel < keepLevel {
		keep = twoPeriods(x.schedule, t.Stamp/second)
	}
	x.keep = int64(keep / time.Second)
	x.now = period{end: x.endAfter(t.Stamp), set: ranking.New(b.gen)}
	x.window = x.windowAt(t.Stamp)
	x.updateCatalog(t, true)
	if found {
		x.held = old.held
		x.adoptPeriods(t, old)
	}
	b.add(x)
	if shadow != nil {
		s := x.newShadow(b.gen)
		s.adoptPeriods(t, shadow)
		b.add(s)
	}
}

// adoptPeriods gives a new board the records of the board that it replaces.
func (x *board) adoptPeriods(t *grid.Turn, old *board) {
	for _, p := range append(slices.Clip(old.past), old.now) {
		if p.len() == 0 {
			continue
		}
		to := x.openPeriod(x.importedEnd(p.end))
		if old.isImported() && old.sort == x.sort && old.attempts() == x.attempts() &&
			to.set.Len() == 0 {
			p.end = to.end
			*to = p
			if to == &x.now {
				x.unseal(to)
			}
			if to.sealed == nil {
				to.fork(x.gen)
			}
			continue
		}
		// The settings change how records are stored, so each record is converted.
		old.unseal(&p)
		var lines [batch]ranking.Line
		for from := 0; from < p.set.Len(); from += batch {
			for i := range p.set.Read(from, lines[:]) {
				x.importRecord(t, to, new(old.exportRecord(&p, &lines[i])))
			}
		}
	}
}

// exportBoards replaces each item with the ImportedBoard that its key names. An empty board that
// was not imported counts as missing, because games create their boards at startup and these must
// not block the import.
func (b *Boards) exportBoards(q importBatch) (importBatch, error) {
	b.failOnGap() // importBoards may convert every record, which cannot be deferred
	for i := range q.items {
		x, found := b.get(pack.View(q.items[i].key))
		q.items[i] = importItem{}
		if found && (x.isImported() || x.isStriped() || x.records() > 0) {
			r := ImportedBoard{Sort: x.sort, Operator: x.operator, Authoritative: x.authoritative,
				Unranked: x.unranked, Schedule: x.schedule, Metadata: x.metadata,
				Created: x.created, Rules: x.rules, Entrants: x.entrants}
			q.items[i].value = r.append(nil)
		}
	}
	return q, nil
}
