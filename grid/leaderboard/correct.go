package leaderboard

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// correctionLevel is the feature level from which Correct is available.
const correctionLevel = 3

// Correction is a moderator's change to an existing record, in any retained period. It ignores the
// board's operator and a tournament's rules. Only the admin API can make corrections.
type Correction struct {
	Board    string  `codec:"boardName"`
	Owner    grid.ID `codec:"ownerID"`
	End      int64   // the period's end in Unix seconds, or 0 for never
	Remove   bool    // remove the record, and ignore the following fields
	Score    int64
	Subscore *int64 `codec:"default=new(int64)"` // nil keeps the subscore
	Metadata string // "" keeps the metadata
	// Old, if set, makes the correction fail with ErrChanged unless the record has this score.
	Old *OldScore `codec:"-"`
}

// OldScore is the score that a moderator has seen.
type OldScore struct{ Score, Subscore int64 }

// ErrChanged rejects a Correction of a score that is no longer its Old score.
var ErrChanged = fault.Define(fault.FailedPrecondition, "board.score_changed",
	"the score has changed since it was loaded: look at the new score, and try again")

//codec:generate command order=Board,Owner,End,Remove,Score,Metadata
type correctCommand struct {
	Correction  `codec:"inline"`
	hasSubscore bool
	old         *OldScore `codec:"omitempty"`
}

func (r *Correction) encode() []byte {
	return appendCorrectCommand(nil, correctCommand{*r, r.Subscore != nil, r.Old})
}

func (c *correctCommand) validate() error {
	if !c.hasSubscore {
		c.Subscore = nil
	}
	if c.Score == math.MinInt64 || c.Subscore != nil && *c.Subscore == math.MinInt64 {
		return errRange
	}
	return checkText("record's metadata", c.Metadata, RecordMetadataBytesMax)
}

// Correct applies a correction, and returns the record's previous score and subscore. It returns
// NOT_FOUND if the owner has no record in the period. For a closed period, use CorrectClosed.
func Correct(ctx context.Context, c grid.Calls, r Correction) (score, subscore int64, _ error) {
	return r.send(ctx, c.Command)
}

// CorrectClosed is like Correct, for a period that may be damaged on a replica. It changes nothing
// if the leader cannot read the period. After an unknown outcome, it is not retried.
func CorrectClosed(
	ctx context.Context, c grid.Calls, r Correction,
) (score, subscore int64, _ error) {
	read := &OwnersRequest{Board: r.Board, Owners: []grid.ID{r.Owner}, Period: r.End}
	if _, err := call.Do(ctx, c, grid.Caller{Server: true}, Owners, read); err != nil {
		return 0, 0, err
	}
	// A request id would store the reply, which a replica with a gap cannot know.
	return r.send(ctx, c.Repeat)
}

// send passes the correction to the slot of the owner's stripe.
func (r Correction) send(
	ctx context.Context, write func(context.Context, grid.Slot, grid.Kind, []byte) ([]byte, error),
) (score, subscore int64, _ error) {
	for {
		reply, err := write(ctx, grid.SlotOf(r.Board), kindCorrect, r.encode())
		if err != nil {
			return 0, 0, err
		}
		in := pack.NewCursor(reply)
		if in.Array() != 1 {
			return in.Int(), in.Int(), in.Err()
		}
		r.Board += string(in.String())
	}
}

// correct executes a Correction, and replies with [old score, old subscore]. If the owner belongs
// to another stripe, it changes nothing and replies with [suffix of that stripe's key].
func (b *Boards) correct(t *grid.Turn, body, out []byte) ([]byte, error) {
	r, err := decodeCorrectCommand(new(pack.NewCursor(body)))
	if err != nil {
		return out, err
	}
	if err := ofRecord.checkAtLevel(t, r.Board, r.Metadata); err != nil {
		return out, err
	}
	x, ok := b.get(r.Board)
	if !ok {
		return out, noBoard(r.Board)
	}
	if x.stripes > 0 && !x.holds(&r.Owner) {
		s := x.stripe(stripeOf(&r.Owner, x.stripes))
		return pack.AppendString(pack.AppendArray(out, 1), s.key()[len(x.name):]), nil
	}
	if !x.canCorrect(&r.Correction) {
		id := PeriodID{x.name, r.End}
		b.deferChange([]PeriodID{id}, newChange(t, kindCorrect, slices.Clone(body)))
		// The other replicas apply it now, and this one after its repair.
		return out, &fault.Error{Code: fault.DataLoss, Unknown: true, Message: fmt.Sprintf(
			"%v is damaged; the correction takes effect when it is repaired", id)}
	}
	if !x.hasRecord(r.End, &r.Owner) {
		if x = b.shadow(x); x == nil || !x.hasRecord(r.End, &r.Owner) {
			return out, noRecord(&r.Owner, displayName(r.Board))
		}
	}
	if r.old != nil && t.FeatureLevel >= editLevel && x.scoreOf(r.End, &r.Owner) != *r.old {
		return out, ErrChanged
	}
	due := x.due()
	x = b.writable(x)
	x.past = slices.Clone(x.past)
	var old OldScore
	change := func(p *period) {
		place, _ := p.set.Find(&r.Owner)
		old.Score, old.Subscore = x.scores(new(p.set.Line(place)))
		if r.Remove {
			b.removeFrom(p, &r.Owner)
		} else {
			b.replaceScore(t, x, p, place, &r.Correction)
		}
	}
	if r.End == x.now.end {
		change(&x.now)
	} else {
		x.edit(x.period(r.End), &r.Owner, change)
	}
	if r.Remove {
		if r.End == x.now.end {
			x.countEntrant(-1)
			t.Events().Add(boardRemoved, x.inEvent(), event.ID(r.Owner))
		}
		x.past = slices.DeleteFunc(x.past, func(p period) bool { return p.len() == 0 })
		b.setTimer(x, due)
		b.dropEmptyShadow(x)
	}
	out = pack.AppendInt(pack.AppendArray(out, 2), old.Score)
	return pack.AppendInt(out, old.Subscore), nil
}

// canCorrect reports whether the blocks that a correction needs are readable: the record's chunk,
// and the one that it moves to.
func (x *board) canCorrect(r *Correction) bool {
	i, found := x.findPast(r.End)
	if !found || x.past[i].sealed == nil {
		return true
	}
	p := x.past[i]
	return canRead(func() {
		if _, found := p.sealed.find(&r.Owner); !found {
			return
		}
		scratch := New() // receives the changes of the counts
		x.edit(&p, &r.Owner, func(own *period) {
			place, _, _ := own.locate(&r.Owner)
			scratch.replaceScore(new(grid.Turn), x, own, place, r)
		})
	})
}

// hasRecord reports whether the owner has a record in the period with exactly the given end.
func (x *board) hasRecord(end int64, owner *grid.ID) (found bool) {
	if end == x.now.end {
		_, found = x.now.set.Find(owner)
	} else if i, retained := x.findPast(end); retained {
		found = x.past[i].has(owner)
	}
	return found
}

// scoreOf returns the score of a record that exists.
func (x *board) scoreOf(end int64, owner *grid.ID) OldScore {
	p := x.periodWith(end, owner)
	place, _ := p.set.Find(owner)
	score, sub := x.scores(new(p.set.Line(place)))
	return OldScore{score, sub}
}

// periodWith returns a readable period that has the owner's existing record of the given period.
func (x *board) periodWith(end int64, owner *grid.ID) *period {
	if end == x.now.end {
		return &x.now
	}
	p := x.period(end)
	if p.sealed == nil {
		return p
	}
	r, _ := p.sealed.find(owner)
	return x.decodeRows(p, r.bytes, 1)
}

// replaceScore stores a correction's values in a record of the writable period p. The record keeps
// its times and its count of attempts, unless its owner had only joined a tournament.
func (b *Boards) replaceScore(
	t *grid.Turn, x *board, p *period, place ranking.Ordinal, r *Correction,
) {
	old := p.set.At(place)
	next := old
	_, sub := x.scores(new(p.set.Line(place)))
	next.Score = x.sort.key(r.Score)
	next.Sub = x.sort.key(*cmp.Or(r.Subscore, &sub))
	// The owner's first attempt would discard the score of a record without writes.
	if d := *cmp.Or(p.set.Detail(place), &ranking.Detail{}); x.rules != nil && d.Writes == 0 {
		d.Created, next.Stamp = cmp.Or(d.Created, secondsOf(old.Stamp)), x.tie(&r.Owner)
		b.extraBytes += p.setDetail(place, d, t.Stamp)
	}
	if next != old {
		p.set.Move(place, next.Score, next.Sub, next.Stamp)
	}
	if r.Metadata != "" {
		b.extraBytes += p.setMetadata(&r.Owner, r.Metadata)
	}
	if p == &x.now {
		x.emitScore(t, &r.Owner, next.Score, next.Sub, true)
	}
}
