package leaderboard

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
)

// Export calls board for each board in the slot, and record for each record, including the records
// of stripes whose board is in another slot. Hidden records belong to shadow-banned players. A
// tournament's Entrants describe its round at the time now, in Unix seconds. A board's Created
// is 0 if it is unknown.
func (b *Boards) Export(
	now int64, board func(*ImportedBoard), record func(r *ImportedRecord, hidden bool),
) {
	b.byName.Ascend("", paged.Any, func(item boardItem) bool {
		x := item.Value()
		if x.name == displayName(x.name) && x.leaving == 0 {
			board(x.export(now))
		}
		for _, whole := range append(slices.Clip(x.past), x.now) {
			for p := range x.parts(&whole) {
				x.exportPart(p, record)
			}
		}
		return true
	})
}

func (x *board) exportPart(p *period, record func(r *ImportedRecord, hidden bool)) {
	var lines [batch]ranking.Line
	for from := 0; from < p.set.Len(); from += batch {
		for i := range p.set.Read(from, lines[:]) {
			r := x.exportRecord(p, &lines[i])
			if r.Board, r.End = displayName(x.name), p.end; p.end == endlessPeriod {
				r.End = 0
			}
			if d := lines[i].Detail; d == nil || !d.HasTimes() {
				if r.Stamp = lines[i].Stamp; x.rules == nil {
					r.Writes = 1 // a submit does not count its writes, and a join has none
				}
			} else if isTimed(&lines[i]) {
				r.Stamp = lines[i].Stamp
			}
			record(&r, isShadow(x.name))
		}
	}
}

func (x *board) export(now int64) *ImportedBoard {
	r := &ImportedBoard{Name: x.name, Sort: x.sort, Operator: x.operator,
		Authoritative: x.authoritative, Unranked: x.unranked, Schedule: x.schedule,
		Metadata: x.metadata, Created: x.created, Rules: x.rules}
	if x.rules == nil {
		return r
	}
	r.Created = cmp.Or(r.Created, x.rules.Created)
	r.Entrants.End = x.rules.Round(x.schedule, now).Reset
	if p := x.period(r.Entrants.End); p != nil {
		r.Entrants.Records = p.len()
	}
	if x.entrants.End == r.Entrants.End {
		r.Entrants.Records = max(r.Entrants.Records, x.entrants.Records)
	}
	return r
}
