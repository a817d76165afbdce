package leaderboard

import (
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// Encode writes a snapshot of the state:
//
//	head    [boards, hashCursors (only if true)]
//	board   [name, sort, operator, records, authoritative, schedule, keep, metadata,
//	        stripes, born, leaving, end, periods, options (if any),
//	        [opens, closes, pending] (only for a tournament),
//	        [created, pinned, entrants' round, entrants] (only for an imported board),
//	        announced and [end, at, …] (only for a board with holds)]
//	record  [owner, score, subscore, stamp, metadata, names, created, writes, extra attempts,
//	        timed]; empty trailing fields after stamp are omitted
//	period  [end, records, pinned (only if true)]
//
// Boards are sorted by name. Each is followed by its current records in rank order, and then by its
// past periods with their records, oldest first. Equal states produce equal bytes, unless e allows
// the forms of snapshot_records.go. Encoding a clone needs no lock. Encoding the original needs the
// same lock as a query.
func (b *Boards) Encode(e *pack.Encoder) {
	if b.hashCursors {
		head := pack.AppendUint(pack.AppendArray(e.Begin(), 2), uint64(b.byName.Len()))
		e.End(pack.AppendBool(head, true))
	} else {
		e.End(pack.AppendUint(pack.AppendArray(e.Begin(), 1), uint64(b.byName.Len())))
	}
	b.byName.Ascend("", paged.Any, func(item boardItem) bool {
		if item.Swapped {
			copySwapped(e, item.Data)
		} else {
			item.Value().encode(e)
		}
		return e.Err() == nil
	})
}

// boardFields is the number of required fields of a board in a snapshot.
const boardFields = 13

func (x *board) encode(e *pack.Encoder) {
	fields, options := boardFields, x.hasOptions() || x.isImported()
	if x.isImported() {
		fields++
	}
	if options {
		fields++
	}
	if x.rules != nil {
		fields++
	}
	if !x.held.isEmpty() {
		fields += holdsFields
	}
	b := pack.AppendString(pack.AppendArray(e.Begin(), fields), x.name)
	b = pack.AppendUint(b, uint64(x.sort))
	b = pack.AppendUint(b, uint64(x.operator))
	b = pack.AppendUint(b, uint64(x.now.set.Len()))
	b = pack.AppendBool(b, x.authoritative)
	b = pack.AppendString(b, x.schedule)
	b = pack.AppendInt(b, x.keep)
	b = pack.AppendString(b, x.metadata)
	b = pack.AppendUint(b, uint64(x.stripes))
	b = pack.AppendInt(b, x.born)
	b = pack.AppendUint(b, x.leaving)
	b = pack.AppendInt(b, x.now.end)
	b = pack.AppendUint(b, uint64(len(x.past)))
	if options {
		b = appendOptions(b, x.options)
	}
	if x.rules != nil {
		b = x.window.append(b)
	}
	if x.isImported() {
		b = pack.AppendBool(pack.AppendInt(pack.AppendArray(b, 4), x.created), x.now.pinned)
		b = pack.AppendUint(pack.AppendInt(b, x.entrants.End), uint64(x.entrants.Records))
	}
	if !x.held.isEmpty() {
		b = x.held.append(b)
	}
	e.End(b)
	x.encodeRecords(e, &x.now)
	for i := range x.past {
		x.encodePeriod(e, &x.past[i])
	}
}

func (x *board) encodePeriod(e *pack.Encoder, p *period) {
	e.End(appendPeriodHead(e.Begin(), periodHead{p.end, uint64(p.len()), p.pinned}))
	x.encodeRecords(e, p)
}

// periodHead precedes a past period's records in a snapshot.
//
//codec:generate append=appendPeriodHead decode=decodePeriodHead
type periodHead struct {
	end     int64
	records uint64
	pinned  bool `codec:"omitempty"`
}

// appendRow encodes a record for a snapshot.
func (x *board) appendRow(b []byte, r *ranking.Line, note string) []byte {
	score, sub := x.sort.key(r.Score), x.sort.key(r.Sub)
	if isTimed(r) {
		b = appendScore(b, 4+markedFields, &r.Owner, score, sub, r.Stamp)
		return appendMarked(b, note, r.Detail)
	}
	b = appendScore(b, 4+detailFieldsOf(note, r.Detail), &r.Owner, score, sub, shownStamp(r))
	return appendDetail(b, note, r.Detail)
}
