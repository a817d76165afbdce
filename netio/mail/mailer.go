// Package mail sends the e-mails of account recovery, through an SMTP server or the game's own
// function.
//
// Requests only queue an e-mail, so a mail server that hangs delays none of them. A few workers
// make the first attempts. Retries are made one at a time, so that they neither delay new e-mails
// nor add to a provider's throttling. The queues are in memory, and package recovery queues the
// unfinished orders again after a crash. A Mailer is safe for concurrent use.
package mail

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
)

// The limits on one node's e-mails.
const (
	WaitingMax  = 1000   // before their first attempt
	DeferredMax = 10_000 // before a retry
)

const (
	workers        = 8
	connectionsMax = 3                // Microsoft 365 accepts no more
	uncertainMax   = 3                // attempts that may each have sent the e-mail
	timeout        = 30 * time.Second // for one attempt
	// The pause before a retry doubles between these bounds.
	pauseMin, pauseMax = 2 * time.Second, time.Minute
	// usefulFor is the least time that a code must have left to be worth sending.
	usefulFor = 5 * time.Minute
)

// Letter is an e-mail with the text that its template has produced.
type Letter struct {
	grid.Mail
	Subject, Body string
}

// Sender sends one e-mail.
type Sender func(context.Context, *Letter) error

// Settings configures a Mailer.
type Settings struct {
	SMTP      *SMTP // may be nil
	Templates *Templates
}

// Mailer implements grid.Mailer.
type Mailer struct {
	log         *slog.Logger
	game        func() Sender
	settings    atomic.Pointer[Settings]
	queue       chan grid.MailOrder
	orders      sync.Map       // has the id of each order that is queued, being sent or deferred
	due         chan *delivery // has room for all deferred e-mails
	connections chan struct{}  // a semaphore

	pending, deferred, sent, failed, limited atomic.Int64
}

// New returns a Mailer, which needs Configure and Run. The function returns the game's own sender,
// which replaces the SMTP server, or nil.
func New(game func() Sender, log *slog.Logger) *Mailer {
	return &Mailer{log: log, game: game, due: make(chan *delivery, DeferredMax),
		connections: make(chan struct{}, connectionsMax),
		queue:       make(chan grid.MailOrder, WaitingMax)}
}

// Configure replaces the settings.
func (m *Mailer) Configure(s *Settings) { m.settings.Store(s) }

// Metrics reports the e-mails.
func (m *Mailer) Metrics(r *metrics.Registry) {
	if m == nil {
		m = new(Mailer)
	}
	r.Gauge("throng_mail_waiting", "E-mails that are queued or being sent.", m.pending.Load())
	r.Gauge("throng_mail_deferred", "E-mails that wait for a retry.", m.deferred.Load())
	r.Counter("throng_mail_sent_total", "E-mails that were accepted for delivery.", m.sent.Load())
	r.Counter("throng_mail_failed_total", "E-mails that could not be sent.", m.failed.Load())
	r.Counter("throng_mail_limited_total",
		"E-mails that were not sent because the account or address has had too many.",
		m.limited.Load())
}

var (
	errUnset = fault.New(fault.FailedPrecondition,
		"this server cannot send e-mail: set smtp_url, or call register_mail in a module")
	errBusy = &fault.Error{Code: fault.Unavailable, Retry: time.Minute,
		Message: "Too many e-mails are waiting: try again later."}
)

// Queue implements grid.Mailer.
func (m *Mailer) Queue(o grid.MailOrder) error {
	if m.game() == nil && m.settings.Load().SMTP == nil {
		return errUnset
	}
	if _, has := m.orders.LoadOrStore(o.ID, nil); has {
		return nil
	}
	m.pending.Add(1)
	select {
	case m.queue <- o:
		return nil
	default:
		m.forget(&o)
		return errBusy
	}
}

// Has implements grid.Mailer.
func (m *Mailer) Has(order grid.ID) bool {
	_, has := m.orders.Load(order)
	return has
}

// forget drops an order, which may then be queued again.
func (m *Mailer) forget(o *grid.MailOrder) {
	m.orders.Delete(o.ID)
	m.pending.Add(-1)
}

// finish ends an order for good.
func (m *Mailer) finish(ctx context.Context, o *grid.MailOrder) {
	defer m.forget(o)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := o.Done(ctx); err != nil {
		m.log.Warn("an e-mail may be sent again, because its request was not deleted", "error", err)
	}
}

// Run sends e-mails until ctx ends.
func (m *Mailer) Run(ctx context.Context) {
	var running sync.WaitGroup
	for range workers {
		running.Go(func() {
			for {
				select {
				case o := <-m.queue:
					m.handle(ctx, &o)
				case <-ctx.Done():
					return
				}
			}
		})
	}
	for ctx.Err() == nil {
		select {
		case d := <-m.due:
			if !m.attempt(ctx, d) {
				m.deferred.Add(-1)
				m.finish(ctx, d.order)
			}
		case <-ctx.Done():
		}
	}
	if running.Wait(); m.pending.Load() > 0 {
		m.log.Warn("the node stops with unsent e-mails", "count", m.pending.Load())
	}
}

// Drain waits until the queue is sent, or ctx ends.
func (m *Mailer) Drain(ctx context.Context) {
	for m.pending.Load() > 0 && clock.Sleep(ctx, clock.Real(), 10*time.Millisecond) == nil {
	}
}

func (m *Mailer) handle(ctx context.Context, o *grid.MailOrder) {
	composing, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	mail, err := o.Compose(composing)
	switch {
	case mail != nil && fault.CodeOf(err) == fault.ResourceExhausted:
		m.limited.Add(1)
	case err != nil:
		m.failed.Add(1)
		m.log.Error("an e-mail is delayed, because its code could not be stored", "error", err)
		m.forget(o)
		return
	case mail != nil:
		life := time.Duration(mail.Minutes) * time.Minute
		d := &delivery{order: o, mail: mail, until: time.Now().Add(life - usefulFor)}
		if m.attempt(ctx, d) {
			return
		}
	}
	m.finish(ctx, o)
}
