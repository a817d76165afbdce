package presences

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

const (
	// A member may receive up to pushesMax presence pushes per second. An extra allowance of
	// pushesMore pushes covers the start and end of the measurement.
	pushesMax  = 25
	pushesMore = 2
)

type churned struct {
	members       int
	changes       int64 // joins and leaves
	took          time.Duration
	cpu           float64 // server CPU time per change in µs, or NaN if unknown
	pushes        int64   // events pushed to all members together
	changesPushed int64   // joins and leaves reported in the pushed events
	inconsistent  int     // members whose events disagree with the room's size
}

func (b *bench) churn(ctx context.Context) error {
	b.awaitConsistent(ctx)
	b.Logf("%d sessions joining and leaving for %g s", Churners, b.options.Seconds)
	c := churned{members: len(b.members)}
	before := b.sum()
	meter, begin := process.NewMeter(b.Server.Process()), time.Now()
	stop := begin.Add(load.Seconds(b.options.Seconds))
	var changes atomic.Int64
	err := load.Each(ctx, Churners, Churners, func(i int) error {
		n, err := b.joinAndLeave(ctx, len(b.members)+i, stop)
		changes.Add(n)
		return err
	})
	if err != nil {
		return err
	}
	c.took = time.Since(begin)
	c.changes = changes.Load()
	c.cpu = meter.PerOp(c.changes)
	if err := b.present(ctx, "those who came and went have gone", b.members); err != nil {
		return err
	}
	b.awaitConsistent(ctx)
	after := b.sum()
	c.pushes, c.changesPushed = after.pushes-before.pushes, after.moves-before.moves
	c.inconsistent = b.inconsistent()
	c.note(b.Report)
	b.Logf("%d changes in %.1f s, %d pushes to each member", c.changes,
		c.took.Seconds(), c.pushes/int64(c.members))
	return nil
}

func (c *churned) note(r *report.Report) {
	pushes := float64(c.pushes) / float64(c.members)
	r.Metric("entering and leaving", float64(c.changes)/c.took.Seconds(), "1/s")
	r.Metric("server CPU for each", c.cpu, "µs")
	r.Metric("pushes to each member", pushes/c.took.Seconds(), "1/s")
	r.Metric("changes told in a push", float64(c.changesPushed)/float64(c.pushes), "")
	r.Check("changes are told together", pushes <= pushesMax*c.took.Seconds()+pushesMore,
		"%.0f pushes to each member for %d changes in %.1f s", pushes, c.changes, c.took.Seconds())
	r.Check("what members are told adds up", c.inconsistent == 0 && c.changes > 0,
		"%d changes; %d of %d members had wrong or missing events", c.changes, c.inconsistent,
		c.members)
}

func (b *bench) sum() (all totals) {
	for _, m := range b.members {
		t := m.observer.sum()
		all.pushes += t.pushes
		all.moves += t.moves
		all.updates += t.updates
	}
	return all
}

// inconsistent counts the members whose received joins and leaves do not add up to the room's true
// size.
func (b *bench) inconsistent() (n int) {
	for _, m := range b.members {
		if t := m.observer.sum(); t.wrong > 0 || t.here != len(b.members)+1 {
			n++
		}
	}
	return n
}

func (b *bench) awaitConsistent(ctx context.Context) {
	process.Await(ctx, waitMax, func() bool { return b.inconsistent() == 0 })
}

// joinAndLeave repeatedly joins and leaves the room until a deadline. It returns the number of
// joins plus leaves.
func (b *bench) joinAndLeave(
	ctx context.Context, number int, until time.Time,
) (n int64, err error) {
	m := member{number: number}
	if err := m.connect(ctx, b.Server); err != nil {
		return 0, err
	}
	defer m.drop()
	for ; (n == 0 || time.Now().Before(until)) && err == nil; n += 2 {
		err = m.talk(ctx, func(conn net.Conn) error {
			if err := load.Enter(conn, b.key, ""); err != nil {
				return err
			}
			return load.Leave(conn, b.key)
		})
	}
	return n, err
}

// storm closes all members' connections at once, and then resumes all their sessions.
func (b *bench) storm(ctx context.Context) error {
	before := b.sum()
	for _, m := range b.members {
		m.drop()
	}
	begin := time.Now()
	err := b.each(ctx, func(m *member) error {
		if err := m.connect(ctx, b.Server); err != nil {
			return err
		}
		m.listen()
		return nil
	})
	if err != nil {
		return err
	}
	took := time.Since(begin)
	b.Metric("all resumed", took.Seconds(), "s")
	b.Logf("%d sessions resumed in %.3f s", len(b.members), took.Seconds())
	if err := b.watcher.Room.SetStatus(ctx, marker); err != nil {
		return fmt.Errorf("set a status: %w", err)
	}
	process.Await(ctx, waitMax, func() bool { return b.marked() == len(b.members) })
	after := b.sum()
	noteStorm(b.Report, len(b.members), b.marked(),
		after.moves-before.moves+after.updates-before.updates)
	return b.present(ctx, "all are there after the storm", b.members)
}

func (b *bench) marked() (n int) {
	for _, m := range b.members {
		if m.observer.sum().marked {
			n++
		}
	}
	return n
}

// noteStorm checks that reconnecting all members at once caused no presence events. Afterwards an
// extra session sets its status, as an end marker. That must be the only change that each member
// receives.
func noteStorm(r *report.Report, members, marked int, changes int64) {
	r.Check("nobody left and came back for the others",
		marked == members && changes == int64(members),
		"%d of %d members received the marker; %d other changes were pushed",
		marked, members, changes-int64(marked))
}
