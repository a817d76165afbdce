package leaderboard

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// endlessPeriod is the end time under which a board that resets stores imported records that have
// no expiry time. Nakama has such records if the schedule was added later.
const endlessPeriod = 1

// importedEnd returns the end time of the period that stores records with the given expiry time.
func (x *board) importedEnd(expiry int64) int64 {
	switch {
	case expiry > endlessPeriod:
		return expiry
	case x.now.end != 0 || x.rules != nil && x.rules.End != 0:
		return endlessPeriod
	}
	return 0
}

// attempts returns the attempts per owner that Nakama reports for the board.
func (s *settings) attempts() int {
	if s.rules == nil {
		return UnlimitedAttempts
	}
	return cmp.Or(s.rules.MaxAttempts, UnlimitedAttempts)
}

// recordChange is a record that an import writes or deletes.
type recordChange struct {
	ImportedRecord
	deleted bool
	item    importItem // as the command has it
}

// decodeChanges validates the records of an import command, and groups them by board.
func decodeChanges(items []importItem) (boards [][]recordChange, err error) {
	all, from := make([]recordChange, len(items)), 0
	for i, item := range items {
		at, err := parseRecordKey(item.key)
		r := &all[i]
		*r = recordChange{ImportedRecord: at, deleted: len(item.value) == 0, item: item}
		if err == nil && !r.deleted {
			r.ImportedRecord, err = decodeImportedRecord(new(pack.NewCursor(item.value)))
			r.Board, r.End, r.Owner = at.Board, at.End, at.Owner
			err = cmp.Or(err, r.check())
		}
		if err != nil {
			return nil, err
		}
		if i == 0 || r.Board != all[from].Board {
			boards, from = append(boards, nil), i
		}
		boards[len(boards)-1] = all[from : i+1]
	}
	return boards, nil
}

// importRecords writes or deletes records in any period. It emits no events and queues no jobs.
func (b *Boards) importRecords(t *grid.Turn, c importBatch) error {
	boards, err := decodeChanges(c.items)
	for _, changes := range boards {
		err = cmp.Or(err, b.checkChanges(changes, len(c.items)))
	}
	if err != nil {
		return err
	}
	for _, changes := range boards {
		x, found := b.get(changes[0].Board)
		if !found || !x.isImported() {
			continue // checkChanges has ensured that these are all deletions
		}
		changes = b.deferImports(t, x.name, changes)
		x, _ = b.get(x.name)
		if s := b.shadow(x); s != nil { // the records of shadow-banned players stay hidden
			var hidden []recordChange
			changes = slices.DeleteFunc(changes, func(r recordChange) bool {
				p, _ := s.findImported(&r.ImportedRecord)
				if p != nil {
					hidden = append(hidden, r)
				}
				return p != nil
			})
			b.applyChanges(t, s, hidden)
		}
		b.applyChanges(t, x, changes)
	}
	return nil
}

// deferImports loads the sealed periods that the changes are for. It defers the changes for periods
// that cannot be read, and returns the others.
func (b *Boards) deferImports(t *grid.Turn, key string, changes []recordChange) []recordChange {
	return slices.DeleteFunc(changes, func(r recordChange) bool {
		x, _ := b.get(key)
		id := PeriodID{key, x.importedEnd(r.End)}
		if p := x.period(id.End); p == nil || p.sealed == nil {
			return false
		}
		x = b.writablePast(x)
		if canRead(func() { x.unseal(x.period(id.End)) }) {
			return false
		}
		body := importBatch{[]importItem{r.item}}
		b.deferChange([]PeriodID{id}, newChange(t, kindImportRecords, body.append(nil)))
		if !r.deleted {
			b.pinGap(id, &r.Owner)
		}
		return true
	})
}

// pinGap keeps a gap from expiring, as a record that is imported into its period would.
func (b *Boards) pinGap(id PeriodID, owner *grid.ID) {
	x, p := b.findGap(id)
	if p.gap.hidden.has(owner) {
		return // the record goes to the hidden period
	}
	pinned := *p
	pinned.pinned = true
	b.replacePast(x, id.End, &pinned)
}

// checkChanges returns an error if a board cannot take the given records. The total argument is the
// number of records in the whole command.
func (b *Boards) checkChanges(changes []recordChange, total int) error {
	x, found := b.get(changes[0].Board)
	for i := range changes {
		r := &changes[i]
		if r.deleted {
			continue
		}
		if !found || !x.isImported() {
			return fault.New(fault.FailedPrecondition,
				"cannot import records of board %q: the board has not been imported", r.Board)
		}
		p := x.period(x.importedEnd(r.End))
		if p == nil && len(x.past) >= ImportedPeriodsMax+PeriodsMax ||
			p != nil && p.len()+total > BoardRecordsMax {
			return fault.New(fault.ResourceExhausted,
				"board %q would exceed %d periods, or %d records in one period",
				r.Board, ImportedPeriodsMax, BoardRecordsMax)
		}
	}
	return nil
}

// applyChanges writes and deletes imported records on one board.
func (b *Boards) applyChanges(t *grid.Turn, x *board, changes []recordChange) {
	x = b.writable(x)
	due, records, extraBytes := x.due(), x.records(), x.extraBytes()
	x.past = slices.Clone(x.past)
	var p *period
	for i := range changes {
		r := &changes[i]
		if end := x.importedEnd(r.End); p == nil || p.end != end {
			p = x.openPeriod(end)
		}
		if !r.deleted {
			x.importRecord(t, p, &r.ImportedRecord)
		} else if o, found := p.set.Find(&r.Owner); found {
			p.remove(o)
		}
	}
	x.past = slices.DeleteFunc(x.past, func(p period) bool { return p.len() == 0 })
	b.records += x.records() - records
	b.extraBytes += x.extraBytes() - extraBytes
	b.setTimer(x, due)
	b.dropEmptyShadow(x)
}

// importRecord stores a record in a period, replacing the owner's existing one. The period must not
// be shared with a snapshot clone.
func (x *board) importRecord(t *grid.Turn, p *period, r *ImportedRecord) {
	if o, found := p.set.Find(&r.Owner); found {
		p.remove(o)
	}
	stored := ranking.Record{Owner: r.Owner, Score: x.sort.key(r.Score),
		Sub: x.sort.key(r.Subscore), Stamp: x.tie(&r.Owner)}
	hasOnlyJoined := x.rules != nil && r.Writes == 0 && r.Score == 0 && r.Subscore == 0
	if hasOnlyJoined && t.FeatureLevel >= entrantsLastLevel {
		stored.Score, stored.Sub = noScore, noScore
	}
	o := p.set.Insert(&stored)
	p.replaceDetail(o, ranking.Detail{Username: r.Username, Created: r.Created,
		Updated: r.Updated, Writes: uint32(r.Writes), Extra: int32(r.Attempts - x.attempts())})
	if r.Metadata != "" {
		p.setMetadata(&r.Owner, r.Metadata)
	}
	p.pinned = true
}

// exportRecord is the inverse of importRecord. It leaves Board and End empty.
func (x *board) exportRecord(p *period, l *ranking.Line) ImportedRecord {
	d := *cmp.Or(l.Detail, &ranking.Detail{})
	if !d.HasTimes() {
		d.Created, d.Updated = secondsOf(l.Stamp), secondsOf(l.Stamp)
	}
	score, sub := x.scores(l)
	return ImportedRecord{Owner: l.Owner, Score: score, Subscore: sub,
		Username: d.Username, Metadata: p.note(&l.Owner), Created: max(d.Created, 1),
		Updated: d.Updated, Writes: int(d.Writes), Attempts: x.attempts() + int(d.Extra)}
}

// findImported locates the stored record with r's expiry time and owner. The period is nil if there
// is none.
func (x *board) findImported(r *ImportedRecord) (*period, ranking.Ordinal) {
	if p := x.period(x.importedEnd(r.End)); p != nil {
		if in, o, found := x.findIn(p, &r.Owner); found {
			return in.period, o
		}
	}
	return nil, 0
}

// exportRecords replaces each item with the ImportedRecord that its key names.
func (b *Boards) exportRecords(q importBatch) (importBatch, error) {
	var name string
	var boards [2]*board // the named board and its shadow board; each may be nil
	for i := range q.items {
		r, err := parseRecordKey(q.items[i].key)
		if err != nil {
			return q, err
		}
		if q.items[i] = (importItem{}); r.Board != name {
			name, boards = r.Board, [2]*board{}
			if x, found := b.get(name); found {
				boards = [2]*board{x, b.shadow(x)}
			}
		}
		for _, x := range boards {
			if x == nil {
				break
			}
			if p, o := x.findImported(&r); p != nil {
				found := x.exportRecord(p, new(p.set.Line(o)))
				q.items[i].value = found.append(make([]byte, 0, 64))
			}
		}
	}
	return q, nil
}
