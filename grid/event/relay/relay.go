package relay

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/event"
)

const (
	// pollEvery is how often the leader looks at an empty queue.
	pollEvery = 500 * time.Millisecond
	// takeOverAfter is how often the other nodes look, and the age of the events that they send. It
	// exceeds pauseLongest, so that the leader goes first after an outage.
	takeOverAfter = 15 * time.Second
	// queueTimeout limits one request to the queue.
	queueTimeout = 10 * time.Second
	// stopTimeout is how long a stopping Relay may take to send what is left.
	stopTimeout = time.Second
)

// Options configures a Relay. All fields are required.
type Options struct {
	Queue Queue
	To    event.Receivers // one receiver
	// Send returns nil once the receiver has accepted the lines. Its error can have these methods:
	//
	//   - RetryAfter() time.Duration sets a minimum delay.
	//   - SplitAfter() int, if positive, marks an error that the lines' content may have caused.
	//     After that many failures in a row, the batch is split.
	Send          func(ctx context.Context, lines []byte) error
	BatchBytesMax int         // limits the lines of one Send, unless there is only one
	Leads         func() bool // reports whether this node should send first
	Clock         clock.Clock
	Logger        *slog.Logger
}

// Relay delivers the events of one queue to one receiver.
type Relay struct {
	o     Options
	leads bool
	// fresh sends the events after fresh.after, which is the last event that it has passed over.
	// retry circles through the events up to there.
	fresh, retry cursor
	// accepted holds events that the receiver has, but that are still in the queue. Nothing more is
	// sent until they are removed, or a queue that cannot be written would repeat them endlessly.
	accepted []event.Kept
	failing  bool // a failure was logged, and the queue has not been empty since

	count, oldest atomic.Int64 // see Waiting
}

// New returns a Relay, which does nothing until Run is called.
func New(o Options) *Relay {
	return &Relay{o: o, fresh: cursor{size: PageMax}, retry: cursor{size: 1}}
}

// Waiting returns the number of events in the queue, up to PageMax, and the age of the oldest.
func (r *Relay) Waiting() (count int64, age time.Duration) {
	if oldest := r.oldest.Load(); oldest != 0 {
		age = time.Duration(max(0, r.o.Clock.Micros()-oldest)) * time.Microsecond
	}
	return r.count.Load(), age
}

// Run delivers events until ctx ends, and then for up to stopTimeout.
func (r *Relay) Run(ctx context.Context) {
	work, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { r.o.Clock.AfterFunc(stopTimeout, cancel) })()
	for work.Err() == nil {
		stopping := ctx.Err() != nil
		pause := r.step(work)
		if pause == 0 {
			continue
		}
		if stopping {
			return
		}
		_ = clock.Sleep(ctx, r.o.Clock, pause) // an interrupted pause leads to the last attempt
		r.fresh.wait -= pause
		r.retry.wait -= pause
	}
}

// step advances the cursors that are due, and returns the time until the next step.
func (r *Relay) step(ctx context.Context) time.Duration {
	if leads := r.o.Leads(); leads != r.leads {
		r.leads = leads
		r.fresh.wait = 0
		r.retry.wait = 0
	}
	if r.fresh.wait <= 0 {
		r.schedule(ctx, &r.fresh, r.sendFresh)
	}
	pause := min(r.fresh.wait, pollEvery)
	if r.hasPassedOver() {
		if r.retry.wait <= 0 {
			r.schedule(ctx, &r.retry, r.sendPassedOver)
		}
		pause = min(pause, r.retry.wait)
	}
	return pause
}

func (r *Relay) hasPassedOver() bool { return r.fresh.after != event.Key{} }

var errIdle = errors.New("there is nothing to send")

// schedule makes one attempt for a cursor, and sets the time of its next one.
func (r *Relay) schedule(ctx context.Context, c *cursor, attempt func(context.Context) error) {
	err := r.removeAccepted(ctx)
	if err == nil {
		err = attempt(ctx)
	}
	switch {
	case err == nil:
		c.wait = 0
		return
	case err == errIdle:
		c.wait = pollEvery
	default:
		c.backOff(err)
		if !r.failing && r.leads && ctx.Err() == nil {
			r.failing = true
			r.o.Logger.Warn("events about deletions or purchases are not being delivered; "+
				"keeping them and retrying", "error", err)
		}
	}
	if !r.leads {
		c.wait = max(c.wait, takeOverAfter)
	}
}

func (r *Relay) sendFresh(ctx context.Context) error {
	page, err := r.list(ctx, r.fresh.after)
	if err != nil {
		return err
	}
	return r.send(ctx, &r.fresh, page)
}

func (r *Relay) sendPassedOver(ctx context.Context) error {
	passedOver := func(after event.Key) ([]event.Kept, error) {
		page, err := r.list(ctx, after)
		isFresh := func(e event.Kept) bool { return e.Compare(r.fresh.after) > 0 }
		return slices.DeleteFunc(page, isFresh), err
	}
	first, err := passedOver(event.Key{})
	if err != nil {
		return err
	}
	if len(first) == 0 {
		r.fresh.after = event.Key{}
		return errIdle
	}
	page, err := passedOver(r.retry.after)
	if err != nil {
		return err
	}
	if len(page) == 0 {
		r.retry.after = event.Key{}
		page = first
	}
	return r.send(ctx, &r.retry, page)
}

// list reads a page of the queue. The first page also updates the result of Waiting.
func (r *Relay) list(ctx context.Context, after event.Key) ([]event.Kept, error) {
	ctx, cancel := clock.WithTimeout(ctx, r.o.Clock, queueTimeout)
	defer cancel()
	page, err := r.o.Queue.List(ctx, r.o.To, after)
	if err != nil || after != (event.Key{}) {
		return page, err
	}
	r.count.Store(int64(len(page)))
	if len(page) > 0 {
		r.oldest.Store(page[0].Time)
		return page, nil
	}
	r.oldest.Store(0)
	if r.failing {
		r.failing = false
		r.o.Logger.Info("no events about deletions or purchases are waiting any more")
	}
	return nil, nil
}

// send sends the start of a cursor's page.
func (r *Relay) send(ctx context.Context, c *cursor, page []event.Kept) error {
	if !r.leads {
		overdue := r.o.Clock.Micros() - takeOverAfter.Microseconds()
		page = slices.DeleteFunc(page, func(e event.Kept) bool { return e.Time > overdue })
	}
	batch, lines := c.batch(page, r.o.BatchBytesMax)
	if len(batch) == 0 {
		return errIdle
	}
	if err := r.o.Send(ctx, lines); err != nil {
		c.refused(batch, err)
		return err
	}
	c.succeeded()
	r.accepted = batch
	return r.removeAccepted(ctx)
}

func (r *Relay) removeAccepted(ctx context.Context) error {
	if r.accepted == nil {
		return nil
	}
	ctx, cancel := clock.WithTimeout(ctx, r.o.Clock, queueTimeout)
	defer cancel()
	if err := r.o.Queue.Remove(ctx, r.o.To, r.accepted); err != nil {
		return err
	}
	r.accepted = nil
	return nil
}
