package sim

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	calls "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/shard/assembly"
)

// TestLongOutageDuringAStep loses the reply to a table's write, and resends that write only after any ordinary request
// id has expired. The books must still balance.
func TestLongOutageDuringAStep(t *testing.T) {
	parallel(t)
	for store, kind := range map[string]grid.Kind{"slot": leaderboard.KindSubmit, "database": wallet.KindUpdate} {
		t.Run(store+" is unreachable", func(t *testing.T) {
			parallel(t)
			withOutage(t, size{1, 2}, kind, 31*time.Minute, func(*world) {})
		})
		t.Run(store+" and all nodes lose power", func(t *testing.T) {
			parallel(t)
			const downtime = 7 * time.Hour
			withOutage(t, size{3, 2}, kind, downtime+time.Minute, func(w *world) { w.cutAllPower(downtime) })
		})
	}
}

// withOutage lets a gambler pay a stake, which begins an outage, and checks the books after its end.
func withOutage(t *testing.T, of size, kind grid.Kind, length time.Duration, meanwhile func(*world)) {
	setUp := func(w *world) { w.casino.outage = &outage{kind: kind, length: length} }
	withCluster(t, of, func(w *world) {
		c := w.casino
		g := w.newGambler(0)
		c.gamblers = append(c.gamblers, g)
		c.spectator = w.newGuest(0)
		c.fund(g.user, gamblersCoins[0])
		board := &leaderboard.CreateRequest{Board: paymentsBoard, Operator: leaderboard.Incr}
		_, err := calls.Do(context.Background(), w.nodes[0].gateway().calls, backend, leaderboard.Create, board)
		w.failIf(err != nil, "create a board: %v", err)
		w.await(settleWithin, func() string {
			if c.outage.end().IsZero() && g.disconnected() == "" {
				g.act()
			}
			if c.outage.end().IsZero() {
				return "no payment has begun the outage"
			}
			return ""
		})
		meanwhile(w)
		time.Sleep(time.Until(c.outage.end()))
		w.settles()
		c.settle()
	}, setUp)
}

// cutAllPower crashes all nodes. They start again after the downtime, when the database has dropped its expired rows.
func (w *world) cutAllPower(downtime time.Duration) {
	w.staysDown.Store(true)
	for _, n := range w.nodes {
		_, life := n.running()
		n.crash(life)
	}
	w.background.Wait()
	time.Sleep(downtime)
	err := commit.Expire(context.Background(), w.records, time.Now().UnixMicro())
	w.failIf(err != nil, "delete expired rows: %v", err)
	w.staysDown.Store(false)
	for _, n := range w.nodes {
		n.start()
	}
}

// outage begins when the first write of a kind has been applied. No step gets a reply until it is over.
type outage struct {
	kind   grid.Kind
	length time.Duration

	mu    sync.Mutex
	until time.Time // zero before it has begun
}

func (o *outage) end() time.Time {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.until
}

// CallNumbered implements job.Calls.
func (c hostCalls) CallNumbered(
	ctx context.Context, by grid.Caller, kind grid.Kind, q grid.Request, id grid.RequestID,
) ([]byte, error) {
	o := c.w.casino.outage
	if o != nil && time.Now().Before(o.end()) {
		_ = clock.Sleep(ctx, clock.Real(), time.Minute) // it hangs until the attempt's timeout
		return nil, away(true)
	}
	reply, err := c.Calls.CallNumbered(ctx, by, kind, q, id)
	if o == nil || kind != o.kind || err != nil {
		return reply, err
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.until.IsZero() {
		return reply, nil
	}
	o.until = time.Now().Add(o.length)
	return nil, away(true)
}

// dropStepIDs starts a process's task that drops the request ids of steps.
func (n *node) dropStepIDs(l *life, at *assembly.Node) {
	s := grid.Services{Records: n.w.records, Clock: l.clock, Leads: at.LeadsSlot}
	s.Calls = calls.New(calls.Options{Shards: at.Router, Ops: slot.Ops, Services: s, Random: n.w.draw,
		Now: clock.Nanos(), ShardOf: at.Shards.ShardOf})
	go slot.StepIDsTask(&s, n.w.log.With("node", n.index)).Run(l.ctx, 0)
}

// In a run with an outage, each payment also adds a point to this board, so that steps write to both stores.
const paymentsBoard = "payments"

var backend = grid.Caller{Server: true}

func (d *dealer) scorePayment(p payment) error {
	user, _ := grid.ParseID(p.User) // the dealer has formatted it
	_, err := calls.Do(d.ctx, job.WithHistory(d.life.calls), backend, leaderboard.Submit,
		&leaderboard.SubmitRequest{Board: paymentsBoard, Owner: user, Score: 1})
	return err
}

// checkScores checks that each gambler has a point for each payment.
func (b *books) checkScores() {
	for _, g := range b.gamblers {
		page, err := calls.Do(context.Background(), b.w.nodes[0].gateway().calls, backend, leaderboard.Owners,
			&leaderboard.OwnersRequest{Board: paymentsBoard, Owners: []grid.ID{g.user}})
		b.w.failIf(err != nil, "read a score: %v", err)
		var points int
		for _, r := range page.Records {
			points += int(r.Score)
		}
		payments := len(b.ledger(g.user))
		b.w.failIf(points != payments, "%v has %d points for %d payments", g.user, points, payments)
	}
}
