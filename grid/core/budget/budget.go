package budget

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/fault"
)

// Options configures a Budget. Name, Running, Wait and Stall are required.
type Options struct {
	Name    string        // identifies the dependency in errors and metrics
	Running int           // how many calls may run at once
	Wait    time.Duration // a call is refused if its estimated wait is longer
	// Stall is the threshold for detecting a hung dependency. The dependency counts as hung if no
	// call finishes for Stall plus twice the typical duration of a call.
	Stall time.Duration
	// Typical is the expected duration of a call, until one has been measured.
	Typical time.Duration
	// Adaptive lets the budget run fewer than Running calls at once, if more concurrency only makes
	// them slower.
	Adaptive bool
	// FailFast refuses calls while the dependency hangs, even below the concurrency limit. A few
	// calls still run, to detect recovery. It suits dependencies whose calls are all short.
	FailFast bool
	// Cores, if positive, is the number of cores on which the calls compute. The budget then runs
	// only as many calls as those can serve promptly, judging by their Usage.
	Cores int
	// Lossless is for calls that nobody would retry. Only Check then applies the limit that follows
	// from Cores, which lets a caller refuse the request that would lead to the call.
	Lossless bool
	// Owed is for calls that follow a request which Check has admitted. That request holds the
	// call's place in the queue, so Enter waits for as long as its context allows.
	Owed bool
}

// stripePlacesMin is the fewest places of a stripe. With fewer, calls would often wait in one
// stripe while another has room.
const stripePlacesMin = 32

// Budget limits the concurrent calls to one dependency, such as the database. Create it with
// Set.Get.
type Budget struct {
	name    string
	stripes *striped.Set[stripe]
}

func newBudget(o Options, c clock.Clock, cores int) *Budget {
	count := min(striped.Count(cores), max(1, o.Running/stripePlacesMin))
	stripes := striped.New(count, func(int) *stripe { return newStripe(o, c, count) })
	return &Budget{name: o.Name, stripes: stripes}
}

// Enter waits until a call may run. The caller must release the returned Place with Leave. If the
// call is refused, the error is a retryable UNAVAILABLE (see Refusal).
func (b *Budget) Enter(ctx context.Context) (Place, error) { return b.stripes.Next().enter(ctx) }

// Do runs a call between Enter and Leave. An UNAVAILABLE error or an expired context counts as a
// timeout.
func (b *Budget) Do(ctx context.Context, call func() error) error {
	p, err := b.Enter(ctx)
	if err != nil {
		return err
	}
	defer func() {
		p.Leave(err != nil &&
			(fault.CodeOf(err) == fault.Unavailable || ctx.Err() == context.DeadlineExceeded))
	}()
	err = call()
	return err
}

// Check returns an error if Enter would probably refuse a new request from the owner now. It does
// not block, and reserves nothing.
func (b *Budget) Check(owner grid.ID) error {
	// Taking a turn here would leave every other stripe to the calls that follow their checks.
	return b.stripes.At(uint64(owner[len(owner)-1])).check(owner)
}

// Refusal returns the error for the nth call that the named budget has refused. The retry delays of
// successive refusals vary from 0.5 to 2 seconds, so that the clients do not all return together.
func Refusal(name string, n uint64) error {
	return &fault.Error{Code: fault.Unavailable,
		Retry:   time.Duration(5+n%15) * 100 * time.Millisecond,
		Message: "the server is overloaded (" + name + "); retry later"}
}

// Stats returns the budget's metrics.
func (b *Budget) Stats() Stats {
	sum := Stats{Name: b.name}
	for _, s := range b.stripes.All() {
		sum.Add(s.readStats())
	}
	return sum
}
