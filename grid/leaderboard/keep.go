package leaderboard

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// KeepForever, as a board's Keep, retains its past periods until the board is deleted or Keep is
// changed, up to ImportedPeriodsMax of them.
const KeepForever = KeepMax + 24*time.Hour

// keepLevel is the feature level from which KeepForever and SetKeep are available.
const keepLevel = 4

// keepAllLevel is the feature level from which a board that kept no periods, under a schedule that
// was not normalized, can still be created again by the same request, which now keeps all.
const keepAllLevel = 8

const keepForever = int64(KeepForever / time.Second)

// NakamaKeep returns the Keep of a board that a script or an import creates. Like Nakama, such a
// board keeps all its periods. The time now is in Unix seconds.
func NakamaKeep(schedule string, now int64) time.Duration {
	keep := twoPeriods(schedule, now)
	if keep > 0 {
		return KeepForever
	}
	return keep
}

func errKeep(seconds int64) error {
	return fault.New(fault.InvalidArgument,
		"to keep periods for %d seconds: use 0 to %d", seconds, KeepMax/time.Second)
}

// SetKeep changes how long a board or tournament keeps its past periods. It deletes older ones at
// once, including those that were imported, unless their callback has not succeeded yet.
var SetKeep = grid.Operation[*KeepRequest, KeepReply]{Decode: decodeKeepReply,
	Kind: KindKeep, Name: "board.keep", Write: true, Frees: true, ServerOnly: true,
	Since: keepLevel, Scope: "boards.manage", Expose: grid.Script | grid.SDK}

// KeepRequest changes how long a board keeps its past periods.
//
//codec:generate request command read=.read
type KeepRequest struct {
	Board string `codec:"boardName" audit:"target"` // the board's name
	// how long to keep a period after its end, from 1 second to 3,650 days; -1 keeps all periods
	Seconds int64 `audit:"detail"`
}

// KeepReply tells what a KeepRequest deleted.
//
//codec:generate reply
type KeepReply struct {
	Records int // the deleted records; a striped board counts only its first stripe
}

func (r *KeepRequest) validate() error {
	if r.Seconds != -1 && (r.Seconds < 1 || r.Seconds > int64(KeepMax/time.Second)) {
		return fault.New(fault.InvalidArgument, "to keep periods for %d seconds: use 1 to %d, "+
			"or -1 to keep all", r.Seconds, KeepMax/time.Second)
	}
	return nil
}

func prepareKeep(_ *grid.Caller, r KeepRequest) (KeepRequest, error) {
	_, err := refuseStripeKey([]byte(r.Board), nil)
	return r, err
}

func (b *Boards) setKeep(t *grid.Turn, r KeepRequest) (KeepReply, error) {
	x, found := b.get(r.Board)
	switch {
	case !found:
		return KeepReply{}, noBoard(r.Board)
	case x.schedule == "":
		return KeepReply{}, fault.New(fault.FailedPrecondition,
			"board %q is never reset, so it has no periods to keep", displayName(x.name))
	}
	for i := 1; i < x.stripes; i++ {
		s := x.stripe(i)
		t.Outbox.Send(grid.SlotOf(s.key()), KindKeep,
			appendKeepRequest(nil, KeepRequest{s.key(), r.Seconds}))
	}
	before := b.records
	for _, x := range []*board{x, b.shadow(x)} {
		if x == nil {
			continue
		}
		due := x.due()
		x = b.writableHead(x)
		x.keep = cmp.Or(max(r.Seconds, 0), keepForever)
		if x.keep != keepForever {
			x.unpinAll(t)
		}
		b.expire(x, t.Stamp)
		b.setTimer(x, due)
		b.dropEmptyShadow(x)
	}
	return KeepReply{before - b.records}, nil
}

// unpinAll lets the board's imported periods expire, except future ones. The board's fields must be
// safe to modify.
func (x *board) unpinAll(t *grid.Turn) {
	x.now.pinned = false
	x.past = slices.Clone(x.past)
	for i := range x.past {
		p := &x.past[i]
		p.unpin(t.Stamp)
		if p.gap != nil {
			p.gap = p.gap.with(newChange(t, KindKeep, nil))
		}
	}
}

func (p *period) unpin(stamp int64) { p.pinned = p.pinned && p.end*second > stamp }
