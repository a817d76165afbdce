package directory

import (
	"context"
	"runtime"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// quickRounds is how many rounds a search may take before it waits for its turn among the scans.
const quickRounds = 2

// ErrUnfinished is for a caller who cannot pass on the cursor of a short page.
var ErrUnfinished = fault.OverLimit("the search could not finish, because it has to read too " +
	"many labels: require a value (+label.mode:duel), or a prefix instead of a leading wildcard")

var errLate = fault.New(fault.Unavailable, "the search did not finish in time")

// Find searches all directory slots and returns one page of matches (StreamMatch) or parties
// (StreamParty). The page is full or the last, unless the search takes more than RoundsMax rounds.
func Find(ctx context.Context, c grid.Calls, sort grid.StreamKind, s *Search) (Page, error) {
	return FindFiltered(ctx, c, sort, s, func(all []Entry) ([]Entry, error) { return all, nil })
}

// FindFiltered is like Find, but filter may change or remove results before they are counted.
func FindFiltered(
	ctx context.Context, c grid.Calls, sort grid.StreamKind, s *Search,
	filter func([]Entry) ([]Entry, error),
) (Page, error) {
	f := finder{calls: c, query: searchQuery{sort, *s}, limit: s.limit(), filter: filter}
	err := f.runUntil(ctx, quickRounds)
	if err == nil && !f.finished() {
		err = asScan(ctx, c, func() error { return f.runUntil(ctx, RoundsMax) })
	}
	if err != nil {
		return Page{}, err
	}
	return f.page, nil
}

// asScan runs a long search within the node's budget for them.
func asScan(ctx context.Context, c grid.Calls, run func() error) error {
	node, ok := c.(*call.Client)
	if !ok {
		return run()
	}
	scans := budget.Options{Name: "label scans", Running: max(1, runtime.GOMAXPROCS(0)/2),
		Wait: 2 * time.Second, Stall: 3 * time.Second}
	return node.Budgets().Get(scans).Do(ctx, run)
}

// finder fills a page in rounds, each of which asks every directory slot once.
type finder struct {
	calls  grid.Calls
	query  searchQuery
	limit  int
	filter func([]Entry) ([]Entry, error)

	page   Page
	rounds int
}

func (f *finder) finished() bool {
	return f.rounds > 0 && (f.page.Next == nil || len(f.page.Entries) == f.limit)
}

func (f *finder) runUntil(ctx context.Context, rounds int) error {
	for ; f.rounds < rounds && !f.finished(); f.rounds++ {
		if ctx.Err() != nil {
			return errLate
		}
		if err := f.round(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (f *finder) round(ctx context.Context) error {
	f.query.Limit = f.slotLimit()
	parts, err := f.askHomes(ctx)
	if err != nil {
		return err
	}
	part := mergePages(parts, f.roundLimit())
	kept, err := f.filter(part.Entries)
	if err != nil {
		return err
	}
	f.page = Page{append(f.page.Entries, kept...), part.Next}
	f.page.truncate(f.limit)
	f.query.Cursor = part.Next
	return nil
}

// roundLimit returns how many results the next round should find. After the quick rounds, the
// filter may be removing most of them.
func (f *finder) roundLimit() int {
	if f.rounds < quickRounds {
		return f.limit - len(f.page.Entries)
	}
	return PageMax
}

// slotLimit returns how many results to ask of each slot. They are spread evenly, so a little more
// than twice a slot's share nearly always fills the page in the first round.
func (f *finder) slotLimit() int {
	if f.rounds == 0 {
		return min(f.limit, 2*f.limit/Homes+5)
	}
	return f.roundLimit()
}

func (f *finder) askHomes(ctx context.Context) ([]Page, error) {
	body := appendSearchQuery(nil, f.query)
	parts := make([]Page, Homes)
	return parts, call.QueryMany(ctx, f.calls, call.Queries{
		Kind:  kindSearch,
		Count: Homes,
		Body: func(i int, _ []byte) (grid.Slot, []byte) {
			return grid.Slot(i * grid.Slots / Homes), body
		},
		Result: func(i int, reply []byte, err error) error {
			parts[i], err = call.Reply[Page](reply, err)
			return err
		},
	})
}
