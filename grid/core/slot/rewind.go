package slot

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// rewindLevel is the feature level from which a slot's time can be set back.
const rewindLevel = 5

const (
	// kindRewind sets the slot's logical time back to the time of its log entry.
	kindRewind grid.Kind = 0x0081
	// kindAhead compares the slot's logical time with the time in an aheadQuery.
	kindAhead grid.Kind = 0x0090
	// rewindMin is the lead in µs that kindRewind ignores, which makes it idempotent.
	rewindMin = 5_000_000
)

//codec:generate command
type aheadQuery struct{ now int64 }

// Ahead describes stored time that is in the future.
//
//codec:generate reply
type Ahead struct {
	Stamp int64 // the newest logical time, or 0 if none is ahead
	// Boards and Tournaments name those whose current period or round has ended early.
	Boards, Tournaments []string
}

// FindAhead compares all slots with a time in µs.
func FindAhead(ctx context.Context, calls grid.Calls, now int64) (all Ahead, err error) {
	err = call.Survey{
		Kind: kindAhead,
		Body: func() []byte { return appendAheadQuery(nil, aheadQuery{now}) },
		Result: func(_ grid.Slot, reply []byte) error {
			a, err := call.Reply[Ahead](reply, nil)
			all.Stamp = max(all.Stamp, a.Stamp)
			all.Boards = append(all.Boards, a.Boards...)
			all.Tournaments = append(all.Tournaments, a.Tournaments...)
			return err
		},
	}.Run(ctx, calls)
	slices.Sort(all.Boards)
	slices.Sort(all.Tournaments)
	return all, err
}

// Rewind sets every slot's logical time back to its leader's clock.
func Rewind(ctx context.Context, calls grid.Calls) error {
	return call.AllSlots().Repeat(ctx, calls, kindRewind, pack.AppendArray(nil, 0))
}

func (s *Slot) ahead(q aheadQuery) (a Ahead, _ error) {
	if s.stamp-q.now > rewindMin {
		a.Stamp = s.stamp
		a.Boards, a.Tournaments = s.feature(leaderboard.KindKeep).(*leaderboard.Boards).Early(q.now)
	}
	return a, nil
}

// rewind applies kindRewind.
func (s *Slot) rewind(t *grid.Turn, at int64) {
	by := s.stamp - at
	if by <= rewindMin {
		return
	}
	// Message numbers must keep rising, also past those that KindSettle has reported.
	s.outbox.last = max(s.outbox.last, uint64(s.stamp))
	s.stamp, t.Stamp = at, at
	s.outbox.now = at
	s.versions.stamp, s.versions.touched = -1, allFeatures
	s.requests.rewind(at)
	s.lasting.rewind(at)
	s.steps.rewind(at)
	for _, f := range s.states {
		if f, ok := f.(grid.RewoundState); ok {
			f.Rewind(t, by)
		}
	}
	if t.Effects != nil {
		t.Effects.Due = append(t.Effects.Due, t.Slot)
		announceRewind(t)
	}
}

// announceRewind notifies all gateways, which order what they cache of a slot by its logical time.
func announceRewind(t *grid.Turn) {
	body := grid.SlotSetOf(t.Slot).AppendBitmap(t.Effects.Begin())
	t.Effects.PushNodes(t, nil, grid.StatusKey(nil, grid.ID{}), presence.KindStatusesLost, body)
}

// rewind keeps the rows and buckets ordered by time, as their encoding requires.
func (t *requests) rewind(at int64) {
	for o := t.newest; o != 0 && t.at(o-1).used > at; o = t.at(o - 1).prev {
		t.writable(o - 1).used = at
	}
	for i := range t.evicted.buckets {
		b := &t.evicted.buckets[i]
		b.expiry = min(b.expiry, at+t.life()+t.life()/bucketsPerLife+int64(i))
	}
}
