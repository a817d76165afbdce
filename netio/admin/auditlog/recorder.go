// Package auditlog writes the audit log and declares the routes that read it. Each entry goes to
// the node's log, the event stream and the replicated log in package grid/core/audit.
//
// # Failures
//
// If the replicated log is unavailable, changes by staff and named keys are refused. Changes with
// the admin token go ahead, so that an operator can repair the cluster. Their entries wait in a
// backlog file and are stored later, as is the result of a change that has already been made.
package auditlog

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

const (
	// BacklogMax is the maximum number of audit entries that wait on a node to be stored.
	BacklogMax = 1000

	storeTimeout  = time.Second // after this time an entry goes to the backlog
	retryInterval = time.Second

	// Each node records a burst of anonymous refusals, and then one per interval. It counts the
	// others, and records that count once per summaryInterval.
	anonymousBurst    = 100
	anonymousInterval = 10 * time.Second
	summaryInterval   = time.Minute
)

// logMessages holds the log message for each class. A node limits repeats of each message
// separately, and never drops the message for changes.
var logMessages = [...]string{audit.Changes: "audit", audit.Backend: "audit: backend",
	audit.Logins: "audit: access", audit.Refusals: "audit: refused",
	audit.Anonymous: "audit: anonymous"}

// Recorder implements route.Recorder. It is safe for concurrent use.
type Recorder struct {
	env     func() route.Env
	log     *slog.Logger
	backlog backlog
	failing atomic.Bool // the last attempt to store an entry failed

	now            func() int64 // monotonic nanoseconds
	anonymous      rate.Buckets
	anonymousLimit rate.Limit
	omitted        atomic.Int64 // anonymous refusals that were only counted
}

// NewRecorder returns a Recorder that keeps its backlog in the given file, or only in memory if the
// name is empty. The caller must call Run.
func NewRecorder(env func() route.Env, file string, log *slog.Logger) *Recorder {
	r := &Recorder{env: env, log: log, backlog: backlog{file: file, log: log}, now: clock.Nanos(),
		anonymousLimit: rate.Every(anonymousInterval, anonymousBurst, "")}
	r.backlog.load()
	return r
}

// Begin stores an entry before its action runs. It never fails for the admin token.
func (r *Recorder) Begin(ctx context.Context, class audit.Class, e audit.Entry) error {
	if e.Actor == route.ByToken {
		r.storeOrQueue(pending{class, e})
		return nil
	}
	if err := r.store(ctx, pending{class, e}); err != nil {
		return fault.New(fault.Unavailable, "nothing was changed, because the audit log cannot "+
			"be written: retry, or use the admin token (%s)", fault.Of(err).Message)
	}
	return nil
}

// End records an action with its result.
func (r *Recorder) End(class audit.Class, e audit.Entry) {
	var bucket rate.Key
	if strings.HasPrefix(e.Action, "login.") {
		bucket[0] = 1 // so that other refusals cannot hide failed logins
	}
	if class == audit.Anonymous && r.anonymous.Take(bucket, &r.anonymousLimit, r.now()) != nil {
		r.omitted.Add(1)
		return
	}
	r.record(class, e)
}

func (r *Recorder) record(class audit.Class, e audit.Entry) {
	var attributes []any
	var values []event.Value
	for i, text := range e.Texts() {
		if values = append(values, event.Text(*text)); *text != "" {
			attributes = append(attributes, audit.Recorded.Fields[i], *text)
		}
	}
	r.log.Info(logMessages[class], attributes...)
	events := r.env().Events.NewBatch()
	events.Add(audit.Recorded, values...)
	events.Flush()
	r.storeOrQueue(pending{class, e})
}

// storeOrQueue stores an entry or adds it to the backlog. During an outage it does not try to
// store the entry, because that would delay every request.
func (r *Recorder) storeOrQueue(p pending) {
	ctx, cancel := context.WithTimeout(context.Background(), storeTimeout)
	defer cancel()
	if r.failing.Load() && !r.backlog.empty() || r.store(ctx, p) != nil {
		r.backlog.add(p)
	}
}

func (r *Recorder) store(ctx context.Context, p pending) error {
	env := r.env()
	if env.NotReady != nil {
		return env.NotReady
	}
	err := audit.Store(ctx, env.Calls, p.Class, &p.Entry)
	r.failing.Store(err != nil)
	return err
}

// Waits reports whether the backlog has an entry that matches.
func (r *Recorder) Waits(matches func(*audit.Entry) bool) bool {
	r.backlog.mu.Lock()
	defer r.backlog.mu.Unlock()
	return slices.ContainsFunc(r.backlog.entries, func(p pending) bool { return matches(&p.Entry) })
}

// Run retries the backlog and records the number of omitted refusals, until ctx ends.
func (r *Recorder) Run(ctx context.Context) {
	retry, summary := time.Tick(retryInterval), time.Tick(summaryInterval)
	for {
		select {
		case <-ctx.Done():
			r.recordOmitted()
			return
		case <-retry:
			r.backlog.drain(func(p pending) error {
				ctx, cancel := context.WithTimeout(ctx, 5*storeTimeout)
				defer cancel()
				return r.store(ctx, p)
			})
		case <-summary:
			r.recordOmitted()
		}
	}
}

func (r *Recorder) recordOmitted() {
	if n := r.omitted.Swap(0); n > 0 {
		e := route.NewEntry()
		e.Actor, e.Action, e.Result = new(route.Actor).String(), "audit.omitted", audit.Refused
		e.Details = fmt.Sprintf("refusals=%d", n)
		r.record(audit.Anonymous, e)
	}
}
