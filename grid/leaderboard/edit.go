package leaderboard

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// editLevel is the feature level from which Edit, SetRanks, Rename and Correction.Old are
// available.
const editLevel = 4

// stripedNotice is how many seconds before a striped tournament's round closes an edit must move
// that time, so that the stripes normally receive it before the old and the new end.
const stripedNotice = 60

// Edit corrects a tournament's texts, or moves its end. Its scores stay.
var Edit = grid.Operation[*EditRequest, EditReply]{Decode: decodeEditReply,
	Kind: KindEdit, Name: "tournament.edit", Write: true, ServerOnly: true, Since: editLevel,
	Scope: "tournaments.write", Expose: grid.Script | grid.SDK | grid.Admin}

// EditRequest changes the fields that it sets.
//
//codec:generate request command read=.read required=1
type EditRequest struct {
	Board       string  `codec:"boardName" audit:"target"` // the tournament's id
	Title       *string `audit:"detail"`                   // the new title
	Description *string // the new description
	// the new end, in Unix seconds; a single round that lasted to the old end lasts to the new one
	End int64 `audit:"detail"`
}

// EditReply is empty.
//
//codec:generate reply
type EditReply struct{}

func prepareEdit(_ *grid.Caller, r EditRequest) (EditRequest, error) {
	_, err := refuseStripeKey([]byte(r.Board), nil)
	return r, err
}

func (b *Boards) editRules(t *grid.Turn, r EditRequest) (reply EditReply, _ error) {
	stamp := t.Stamp
	x, found := b.get(r.Board)
	if !found {
		return reply, noBoard(r.Board)
	} else if x.rules == nil {
		return reply, fault.New(fault.NotFound, "there is no tournament %q", displayName(r.Board))
	}
	rules := *x.rules
	rules.Title = *cmp.Or(r.Title, &rules.Title)
	rules.Description = *cmp.Or(r.Description, &rules.Description)
	moved := r.End != 0 && r.End != rules.End
	if moved {
		lastsToEnd := rules.End == 0 || rules.Start+rules.Duration >= min(rules.End, r.End)
		if rules.End = r.End; x.schedule == "" && lastsToEnd {
			rules.Duration = r.End - rules.Start
		}
		if x.part.of != 0 && t.FeatureLevel >= stripeEndLevel {
			return reply, b.moveStripeEnd(t, x, &rules)
		}
		if err := x.checkNewEnd(&rules, stamp/second); err != nil {
			return reply, err
		}
		if x.hasPeriod(&rules, stamp) || b.shadow(x).hasPeriod(&rules, stamp) {
			return reply, fault.New(fault.FailedPrecondition,
				"an imported period has the same end: choose another time")
		}
	}
	if err := rules.check(false); err != nil {
		return reply, err
	}
	for i := 1; i < x.stripes; i++ {
		s := x.stripe(i)
		r.Board = s.key()
		t.Outbox.Send(grid.SlotOf(r.Board), KindEdit, appendEditRequest(nil, r))
	}
	if x.part.of == 0 && moved {
		x.updateCatalog(t, false)
		defer func() {
			edited, _ := b.get(x.name)
			edited.updateCatalog(t, true)
		}()
	}
	for _, name := range []string{x.name, x.name + shadowSuffix} {
		x, found := b.byName.Get(name) // resetting the public board may replace the hidden one
		if !found {
			continue
		}
		if moved && x.ended(stamp) { // the round's timer has yet to fire
			x = b.reset(t, x)
		}
		if moved && x.window.due() <= stamp {
			x = b.closeRound(t, x)
		}
		due := x.due()
		x = b.writable(x)
		b.texts -= x.texts()
		x.rules = &rules
		if b.texts += x.texts(); moved {
			end := x.endAfter(stamp)
			if x.entrants.End == x.now.end {
				x.entrants.End = end
			}
			x.held = x.held.moved(func(was int64) int64 {
				if was == x.now.end {
					return end
				}
				return was
			})
			x.now.end, x.window = end, x.windowAt(stamp)
		}
		b.setTimer(x, due)
	}
	return reply, nil
}

// hasPeriod reports whether the current period would end with another one under the given rules.
// The board may be nil.
func (x *board) hasPeriod(next *Rules, stamp int64) bool {
	if x == nil {
		return false
	}
	edited := *x
	edited.rules = next
	_, found := x.findPast(edited.endAfter(stamp))
	return found
}

// checkNewEnd returns an error unless a tournament can get the given rules, whose end differs. A
// round that has closed cannot open again, because the game may have paid its rewards.
func (x *board) checkNewEnd(next *Rules, now int64) error {
	last := x.rules.End
	if x.schedule == "" {
		last = x.rules.Round("", now).Closes
	}
	if x.stripes > 0 && x.part.of == 0 {
		now += stripedNotice
	}
	switch {
	case last != 0 && last <= now:
		return fault.New(fault.FailedPrecondition,
			"tournament %q is over, or about to end: create a new one", displayName(x.name))
	case next.End <= max(now, next.Start):
		return fault.New(fault.InvalidArgument,
			"a tournament must end in the future, and after its start")
	}
	return nil
}
