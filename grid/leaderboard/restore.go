package leaderboard

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// Decode restores a slot's boards from a snapshot that Encode wrote, and validates them. It does
// not read past the snapshot's end, and allocates memory only in proportion to the input read.
func Decode(d *pack.Decoder) (*Boards, error) {
	in := d.Next()
	more := in.Fields(1)
	count := in.Uint()
	b := New()
	if more > 0 {
		b.hashCursors = in.Bool()
		more--
	}
	if err := in.End(more); err != nil {
		return nil, fmt.Errorf("the head of boards: %w", err)
	}
	const shadows = 2 // each board may have a second, hidden board for shadow-banned players
	if most := uint64(shadows * (BoardsPerSlotMax + StripesPerSlotMax)); count > most {
		return nil, fmt.Errorf("%d boards: at most %d", count, most)
	}
	last := ""
	for i := range count {
		x, err := decodeBoard(d, b.gen)
		if err != nil {
			return nil, fmt.Errorf("board %d of %d: %w", i+1, count, err)
		}
		if i > 0 && x.name <= last {
			return nil, fmt.Errorf("board %q does not follow %q", x.name, last)
		} else if isShadow(x.name) && x.name != last+shadowSuffix {
			return nil, fmt.Errorf("%q is the shade of no board", x.name)
		}
		b.add(x)
		b.savedBytes += x.savedBytes()
		last = x.name
	}
	return b, nil
}

// decodeBoard reads a board with its records and periods.
func decodeBoard(d *pack.Decoder, gen uint64) (*board, error) {
	in := d.Next()
	more := in.Fields(boardFields)
	name := in.String()
	x := &board{gen: gen, name: string(name)}
	x.sort, x.operator = Sort(number(in)), Operator(number(in))
	records := in.Uint()
	x.authoritative = in.Bool()
	x.schedule = string(in.String())
	x.keep = in.Int()
	x.metadata = string(in.String())
	x.stripes, x.born, x.leaving = int(number(in)), in.Int(), in.Uint()
	x.now.end = in.Int()
	periods := in.Uint()
	if more > 0 && x.readOptions(in) {
		more--
	}
	if more > 0 && x.rules != nil {
		x.window.read(in)
		more--
	}
	if more > 0 && in.IsArray() {
		unknown := in.Fields(4)
		x.created, x.now.pinned, x.entrants = in.Int(), in.Bool(), Period{in.Int(), size(in)}
		_, more = in.End(unknown), more-1 // the next call of End reports any error
	}
	if more >= holdsFields {
		if err := x.held.read(in); err != nil {
			return nil, err
		}
		more -= holdsFields
	}
	if err := in.End(more); err != nil {
		return nil, err
	}
	if err := checkName(bytes.TrimSuffix(name, []byte(shadowSuffix))); err != nil {
		return nil, err
	}
	if err := cmp.Or(x.check(), x.window.check()); err != nil {
		return nil, fmt.Errorf("%q: %w", x.name, err)
	}
	if err := x.checkStripes(records); err != nil {
		return nil, err
	}
	if err := x.checkPeriods(periods); err != nil {
		return nil, err
	}
	if records > BoardRecordsMax {
		return nil, fmt.Errorf("%q: %w", x.name, ranking.ErrSize)
	}
	if err := x.decodePeriodRecords(d, &x.now, int(records), anySize); err != nil {
		return nil, fmt.Errorf("%q, %w", x.name, err)
	}
	room := swappedBytesMax - x.now.bytes()
	for i := range periods {
		if err := x.decodePeriod(d, room); err != nil {
			return nil, fmt.Errorf("%q, period %d of %d: %w", x.name, i+1, periods, err)
		}
		room -= x.past[i].bytes()
	}
	return x, x.checkEnds()
}

// checkPeriods validates a board's number of past periods. The limit excludes held ones.
func (x *board) checkPeriods(periods uint64) error {
	tooMany := periods > uint64(x.periodsMax()) && x.held.isEmpty()
	unexpected := !x.hasPeriods() && (x.now.end != 0 || periods > 0)
	if !x.isImported() && (tooMany || unexpected) {
		return fmt.Errorf("%q: %d periods: at most %d, and none without a schedule",
			x.name, periods, x.periodsMax())
	}
	return nil
}

// decodePeriod reads a past period with its records. It seals the period if that needs more memory
// than room, which makes the board large.
func (x *board) decodePeriod(d *pack.Decoder, room int64) error {
	head, err := decodePeriodHead(d.Next())
	switch {
	case err != nil:
		return err
	case head.records == 0:
		return errors.New("no records")
	case head.records > BoardRecordsMax:
		return ranking.ErrSize
	}
	p := period{end: head.end, pinned: head.pinned}
	if !x.maySeal(p.end) {
		room = anySize
	}
	err = x.decodePeriodRecords(d, &p, int(head.records), room)
	x.past = append(x.past, p)
	return err
}

// checkStripes validates the stripe settings of a board read from a snapshot. If the board is a
// stripe, it also parses the stripe's key into x.part.
func (x *board) checkStripes(records uint64) error {
	var part bool
	x.part, part = parseStripe(x.name)
	all := uint64(1)<<x.stripes - 2
	switch {
	case x.stripes == 1 || part && x.stripes > 0 || part && x.part.number == 0:
		return fmt.Errorf("%q: %d stripes, or a part of a part", x.name, x.stripes)
	case x.stripes == 0 && (x.born != 0 || x.leaving != 0) || x.leaving&^all != 0:
		return fmt.Errorf("%q: stripes %b of %d leave", x.name, x.leaving, x.stripes)
	case x.leaving != 0 && (records > 0 || x.schedule != ""):
		return fmt.Errorf("%q: was deleted and has records", x.name)
	}
	return nil
}

// checkEnds checks that the periods' end times are ascending and in range.
func (x *board) checkEnds() error {
	last := int64(0)
	for i := range x.past {
		if x.past[i].end <= last || x.past[i].end > endMax {
			return fmt.Errorf("%q: a period that ends at %d, behind one at %d",
				x.name, x.past[i].end, last)
		}
		last = x.past[i].end
	}
	if _, twice := x.findPast(x.now.end); x.isImported() && !twice {
		last = 0 // imported periods may end after the current one
	}
	if end := x.now.end; end < 0 || end > endMax || end != 0 && end <= last {
		return fmt.Errorf("%q: the period that runs ends at %d, behind one at %d",
			x.name, end, last)
	}
	return nil
}

// decodeRow reads a record from a snapshot. The returned metadata aliases the input.
func (x *board) decodeRow(in *pack.Cursor) (r ranking.Line, note string, err error) {
	more := in.Fields(4)
	if err := readOwner(in, &r.Owner); err != nil {
		return r, "", err
	}
	score, sub := in.Int(), in.Int()
	r.Stamp = in.Int()
	if more > 0 {
		note = text(in)
		more--
	}
	if more >= detailFields {
		r.Detail = &ranking.Detail{Names: grid.ReadNames(in).Clone(),
			Created: secondsOf(in.Int() * second), Writes: uint32(size(in))}
		if more -= detailFields; more > 0 {
			r.Detail.Extra, more = int32(in.Int()), more-1
		}
		timed := false
		if more > 0 && in.Kind() == pack.KindBool {
			timed = in.Bool() && isTimed(&r)
			more--
		}
		if r.Detail.HasTimes() {
			r.Detail.Updated = secondsOf(r.Stamp)
			if !timed {
				r.Stamp = x.tie(&r.Owner)
			}
		}
	}
	if err := in.End(more); err != nil {
		return r, "", err
	}
	if score == math.MinInt64 || sub == math.MinInt64 {
		return r, "", errRange
	}
	r.Score, r.Sub = x.sort.key(score), x.sort.key(sub)
	if !x.holds(&r.Owner) {
		return r, "", errStripe
	}
	if r.Detail != nil && !r.Detail.HasTimes() && r.Detail.Username == "" && r.Detail.Extra == 0 {
		return r, "", errors.New("a record with a detail that says nothing")
	}
	return r, note, checkText("record's metadata", note, RecordMetadataBytesMax)
}
