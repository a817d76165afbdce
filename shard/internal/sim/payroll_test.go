package sim

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	calls "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/wallet"
)

// TestStepsPayOnce checks the payments of jobs and refund callbacks that throw, and those of an endless match, while
// nodes and the database fail.
func TestStepsPayOnce(t *testing.T) {
	parallel(t)
	if testing.Short() {
		t.Skip("takes several seconds")
	}
	clusters := []size{{3, 3}, {1, 2}}
	inBubbles(t, len(clusters), func(t *testing.T, seed uint64) {
		w := newWorld(t, seed, clusters[seed%2])
		w.payroll = &payroll{w: w, cups: cups{last: map[grid.ID]*cupState{}}}
		w.runWith(w.payroll.settle)
		if err := w.failed(); err != nil {
			t.Fatal(err)
		}
	})
}

const (
	prizeJob   = "prize"
	jobKind    = "job"
	refundKind = "refund"
)

// payroll queues jobs and refunds, and checks what they have paid. Each has a number, and a wallet of its own.
type payroll struct {
	w    *world
	cups cups
	// These are owned by run, and then by settle.
	owed []debt
	cup  grid.ID
}

type debt struct {
	kind       string
	number     int
	isAccepted bool // otherwise the outcome of queueing it is unknown
}

func (d debt) user() grid.ID { return grid.UserID(d.kind, strconv.Itoa(d.number)) }

// failures returns how many attempts throw. Every fourth step needs an operator.
func (d debt) failures() int { return []int{0, 1, 2, job.AttemptsMax}[d.number%4] }

// pay is the game's function. It makes two payments with the same random number, and may throw between them.
func (p *payroll) pay(ctx context.Context, l *life, kind, subject, cup string) error {
	number, _ := strconv.Atoi(subject)
	d := debt{kind: kind, number: number}
	step := job.StepOf(ctx)
	add := func(payment string) error {
		amounts := wallet.Amounts{payment: 1, payment + "_dice": 1 + int64(step.Seed[0])}
		_, err := calls.Do(ctx, job.WithHistory(l.calls), grid.Caller{Server: true}, wallet.Update,
			&wallet.UpdateRequest{Changes: []wallet.Change{{User: d.user(), Amounts: amounts}}})
		return err
	}
	if err := add("first"); err != nil {
		return err
	}
	if step.Failures < d.failures() {
		p.w.count("attempts at a "+kind+" that have thrown", 1)
		return errors.New("the game throws")
	}
	isAnswered, err := signalCup(ctx, l, cup, subject)
	if isAnswered {
		err = add("signal")
	}
	if err != nil {
		return err
	}
	return add("second")
}

func (p *payroll) backlog(l *life) *purchase.Backlog {
	return &purchase.Backlog{Services: &grid.Services{Calls: l.calls, Clock: l.clock,
		Records: &processRecords{records: p.w.records, of: l}}}
}

// startWorkers does the work of packages deploy and netio/purchase for a process.
func (p *payroll) startWorkers(l *life) {
	poll := func(work func()) {
		for clock.Sleep(l.ctx, l.clock, 500*time.Millisecond) == nil {
			work()
		}
	}
	go poll(func() { p.runJobs(l) })
	go poll(func() { p.runRefunds(l) })
}

func (p *payroll) runJobs(l *life) {
	runner := job.Runner{Calls: l.calls.(job.Calls), Clock: l.clock}
	for l.ctx.Err() == nil {
		j, _ := runner.RunNext(l.ctx, 0, func(ctx context.Context, j job.Job) error {
			switch j.Handler {
			case prizeJob:
				return p.pay(ctx, l, jobKind, j.Subject, j.Data)
			case job.MatchTask:
				return p.runTask(ctx, l, j)
			}
			return nil
		})
		if j == nil {
			return
		}
	}
}

// runRefunds never renews a lease, so a slow attempt overlaps with the next one.
func (p *payroll) runRefunds(l *life) {
	backlog := p.backlog(l)
	subjects, _ := backlog.Due(l.ctx)
	for _, subject := range subjects {
		task, err := backlog.Take(l.ctx, subject)
		if task == nil || err != nil {
			continue
		}
		err = backlog.RunCallback(l.ctx, task, func(ctx context.Context, n *purchase.Notification) error {
			return p.pay(ctx, l, refundKind, n.Purchase.Transaction, "")
		})
		// After an error, the lease runs out.
		if err == nil {
			_ = backlog.Finish(l.ctx, task)
		} else {
			_, _ = backlog.Postpone(l.ctx, task, err)
		}
	}
}

// run queues work until the faults end.
func (p *payroll) run() {
	if p == nil {
		return
	}
	w := p.w
	r := w.chance()
	for number := 0; w.faulty() && w.failed() == nil; number++ {
		time.Sleep(between(r, 0, 2*time.Second))
		l := w.nodes[r.IntN(len(w.nodes))].gateway()
		if l == nil {
			continue
		}
		ctx, cancel := context.WithTimeout(l.ctx, askWithin)
		p.openCup(ctx, l)
		p.owed = append(p.owed, p.queueJob(ctx, l, number), p.queueRefund(ctx, l, number))
		cancel()
	}
	p.closeCups()
}

func (p *payroll) queueJob(ctx context.Context, l *life, number int) debt {
	plan := job.Plan{Handlers: []string{prizeJob}}
	err := plan.Set(ctx, l.calls)
	if err == nil {
		err = job.Enqueue(ctx, l.calls, job.Job{Handler: prizeJob, Subject: strconv.Itoa(number), Data: p.cup.String()})
	}
	return debt{jobKind, number, err == nil && !l.crashed.Load()}
}

func (p *payroll) queueRefund(ctx context.Context, l *life, number int) debt {
	d := debt{kind: refundKind, number: number}
	refund := purchase.Purchase{Transaction: strconv.Itoa(number), Product: "gems", Environment: purchase.Production}
	bought := refund
	bought.User = d.user()
	bought.Response = "{}"
	err := p.w.records.store.Update(context.Background(),
		func(tx record.Tx) error { return tx.Put(purchase.Purchases, bought.Row()) })
	p.w.failIf(err != nil, "store a purchase: %v", err)
	refund.Refunded = l.clock.Micros()
	_, err = p.backlog(l).Notify(ctx,
		purchase.Notification{ID: refund.Transaction, Type: purchase.Refunded, Purchase: refund})
	d.isAccepted = err == nil
	return d
}

// settle acts as the operator, until every step has paid.
func (p *payroll) settle() {
	p.w.await(settleWithin+time.Minute, func() string {
		if l := p.w.nodes[0].gateway(); l != nil {
			p.retryUnsettled(l)
		}
		for _, d := range p.owed {
			paid, err := wallet.OfUser(context.Background(), p.w.records.store, d.user())
			p.w.failIf(err != nil, "read a wallet: %v", err)
			problem := fmt.Sprintf("the %s %d has paid %v", d.kind, d.number, paid)
			p.w.failIf(paid["first"] > 1 || paid["second"] > 1, "%s", problem)
			isDue := d.isAccepted || len(paid) > 0
			if isDue && (paid["second"] != 1 || paid["first_dice"] != paid["second_dice"]) {
				return problem
			}
			if d.kind == jobKind {
				p.checkSignal(d.number, paid["signal"] > 0)
			}
		}
		return p.checkCups()
	})
}

// retryUnsettled ignores errors, because settle calls it again.
func (p *payroll) retryUnsettled(l *life) {
	page, _ := job.ListUnsettled(l.ctx, l.calls, 0, 100)
	for _, j := range page.Jobs {
		_ = job.Retry(l.ctx, l.calls, j.ID)
		p.w.count("jobs that an operator has retried", 1)
	}
	backlog := p.backlog(l)
	tasks, _, _ := backlog.Unsettled(l.ctx, nil, 100)
	for _, task := range tasks {
		_, _ = backlog.Retry(l.ctx, task.Name())
		p.w.count("refunds that an operator has retried", 1)
	}
}
