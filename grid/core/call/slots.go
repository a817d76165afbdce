package call

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
)

// Slots is a sorted list of slots.
type Slots []grid.Slot

// AllSlots returns all slots.
func AllSlots() Slots {
	all := make(Slots, grid.Slots)
	for i := range all {
		all[i] = grid.Slot(i)
	}
	return all
}

func (s Slots) has(slot grid.Slot) bool {
	_, found := slices.BinarySearch(s, slot)
	return found
}

// Where returns the slots that answer yes to a query whose reply is a BoolReply.
func (s Slots) Where(
	ctx context.Context, calls grid.Calls, kind grid.Kind, body []byte,
) (found Slots, err error) {
	err = Survey{
		Kind:   kind,
		Body:   func() []byte { return body },
		Wanted: s.has,
		Result: func(slot grid.Slot, reply []byte) error {
			answer, err := Reply[BoolReply](reply, nil)
			if answer.Yes {
				found = append(found, slot)
			}
			return err
		},
	}.Run(ctx, calls)
	slices.Sort(found)
	return found, err
}

// Repeat sends an idempotent command to each slot, and stops at the first error.
func (s Slots) Repeat(ctx context.Context, calls grid.Calls, kind grid.Kind, body []byte) error {
	return each(len(s), slotsAtOnce, func(i int) error {
		_, err := calls.Repeat(ctx, s[i], kind, body)
		return err
	})
}
