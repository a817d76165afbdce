package game

import (
	"cmp"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/netio/admin/route"
)

// ReviewRestores reports what earlier restores have taken from players, and what they have kept.
var ReviewRestores = route.New(route.Spec{Name: "storage.review",
	Pattern: "POST /admin/storage/review", Scope: route.StorageRead, Export: true, Slow: true,
	Doc: "List the paid goods that restores took, and the decisions they kept"}, reviewRestores)

// ReviewRequest asks for the restores that followed some writes to up to route.PageMax players.
type ReviewRequest struct {
	Filters []WriteFilter `json:"filters,omitempty"`
	Users   []route.ID    `json:"user_ids,omitempty"`
}

// ReviewedRestores lists the players of a ReviewRequest who have paid goods or decisions.
type ReviewedRestores struct {
	Players []ReviewedRestore `json:"players"`
}

// ReviewedRestore is what restores have done to one player.
type ReviewedRestore struct {
	User         route.ID        `json:"user_id"`
	Paid         *PaidGoods      `json:"paid,omitempty"`
	Decisions    []StaffDecision `json:"decisions,omitempty"`
	StoreChanges []StoreChange   `json:"store_changes,omitempty"`
}

func reviewRestores(c *route.Call, q *ReviewRequest) (ReviewedRestores, error) {
	faulty, err := faultyWritesOf(q.Filters)
	if err := cmp.Or(err, checkBatch(len(q.Users))); err != nil {
		return ReviewedRestores{}, err
	}
	all := make([]ReviewedRestore, len(q.Users))
	err = call.Each(len(all), func(i int) error {
		user := grid.ID(q.Users[i])
		touches, err := touch.Of(c, c.Records, user)
		if err != nil {
			return err
		}
		all[i] = ReviewedRestore{User: q.Users[i], Decisions: faulty.decisions(touches)}
		all[i].StoreChanges, err = faulty.storeChanges(c, user, touches)
		if err != nil {
			return err
		}
		all[i].Paid, err = paidGoods(c, user, touches, touch.Losses(touches, faulty.began(touches)))
		return err
	})
	all = slices.DeleteFunc(all, func(p ReviewedRestore) bool {
		return p.Paid == nil && len(p.Decisions) == 0 && len(p.StoreChanges) == 0
	})
	return ReviewedRestores{all}, err
}

// began returns the time of the first faulty write to a player, in Unix microseconds.
func (f faultyWrites) began(touches []touch.Touch) int64 {
	first := int64(math.MaxInt64)
	for _, t := range touches {
		for _, w := range f {
			if t.Matches(&w) {
				first = min(first, t.FirstIn(&w))
			}
		}
	}
	return first
}

// decisions returns the decisions that restores have respected in the targets of faulty writes.
func (f faultyWrites) decisions(touches []touch.Touch) (all []StaffDecision) {
	for _, t := range touches {
		for _, w := range f {
			if t.Decided == 0 || !t.Matches(&w) {
				continue
			}
			d := StaffDecision{TouchTarget: targetOf(&t), Time: timeOf(t.Decided)}
			switch last := t.LastIn(&w); {
			case t.Restored >= max(t.Decided, last):
				d.Outcome = DecisionReapplied
			case last > t.Decided:
				d.Outcome = DecisionNotRepaired
			default:
				d.Outcome = DecisionKept
			}
			all = mergeDecision(all, d)
		}
	}
	return all
}

// mergeDecision lists a decision once, although several functions may have written its target.
func mergeDecision(all []StaffDecision, d StaffDecision) []StaffDecision {
	for i := range all {
		known := &all[i]
		period := max(known.Period, d.Period)
		sameScore := d.Board != "" && d.Board == known.Board && d.Time.Equal(known.Time) &&
			min(known.Period, d.Period) == touch.UnknownPeriod
		if !sameScore && d.TouchTarget != known.TouchTarget {
			continue
		}
		known.Period = period
		if d.Outcome == DecisionNotRepaired {
			known.Outcome = d.Outcome
		}
		return all
	}
	return append(all, d)
}
