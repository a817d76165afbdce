package purchase

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

const (
	// WorkersMax is how many notifications a node works on at a time.
	WorkersMax = 32

	// taskTime covers verifying a message, or a callback with the largest script_timeout.
	taskTime = 70 * time.Second
)

// Run retries the backlog's acknowledgements and tasks, including those that other nodes have left
// behind. It returns when ctx ends, and does not interrupt the work that it has started.
func (s *Stores) Run(ctx context.Context) {
	const ticksPerMinute = 60
	for i, tick := 0, time.Tick(time.Second); ctx.Err() == nil; i++ {
		if i%(10*ticksPerMinute) == 0 {
			s.resumeAcknowledging(ctx)
		}
		isFullMinute := i%ticksPerMinute == 0
		// Tasks may remain from a store whose endpoint was removed.
		isDue := s.hasEndpoints() || isFullMinute
		if s.backlog.Queues() && isDue {
			if err := s.poll(ctx); err != nil && ctx.Err() == nil && isFullMinute {
				s.log.Warn("failed to read the stores' waiting notifications", "error", err)
			}
		}
		select {
		case <-tick:
		case <-ctx.Done():
		}
	}
}

// poll starts the tasks that are due, and counts all that are waiting.
func (s *Stores) poll(ctx context.Context) error {
	subjects, err := s.backlog.Due(ctx)
	for _, subject := range subjects {
		s.start(ctx, subject)
	}
	if err != nil {
		return err
	}
	for _, store := range []purchase.Store{purchase.Apple, purchase.Google, purchase.Custom} {
		n, err := s.backlog.Waiting(ctx, store)
		if err != nil {
			return err
		}
		s.count(store, func(x *Stats) { x.Waiting = n })
	}
	unsettled, err := s.backlog.CountUnsettled(ctx)
	if err == nil {
		s.unsettled.Store(unsettled)
	}
	return err
}

// Unsettled returns how many of the cluster's notifications waited for an operator a second ago.
func (s *Stores) Unsettled() int64 {
	if s == nil {
		return 0
	}
	return s.unsettled.Load()
}

// Start runs the due tasks of a subject without waiting for the next poll, or for their end.
func (s *Stores) Start(ctx context.Context, subject grid.ID) { s.start(ctx, subject) }

// Drain stops taking work from the backlog, and waits until the running tasks have finished or ctx
// ends. Notifications and acknowledgements are still stored afterwards, for any node to handle.
func (s *Stores) Drain(ctx context.Context) {
	s.mu.Lock()
	s.drain()
	s.mu.Unlock()
	idle := make(chan struct{})
	go func() {
		s.running.Wait()
		close(idle)
	}()
	select {
	case <-idle:
	case <-ctx.Done():
	}
}

// Close is like Drain, but interrupts the running tasks. They stay in the backlog.
func (s *Stores) Close() {
	s.close()
	s.Drain(context.Background())
	s.http.CloseIdleConnections()
}

// spawn runs f in the background, unless the node is stopping.
func (s *Stores) spawn(f func()) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.draining.Err() != nil {
		return false
	}
	s.running.Go(f)
	return true
}

// start waits for a free worker, and has it run the subject's due tasks. The result is closed when
// the worker is done, or at once if none was started.
func (s *Stores) start(ctx context.Context, subject grid.ID) <-chan struct{} {
	done := make(chan struct{})
	select {
	case s.workers <- struct{}{}:
		release := func() { <-s.workers; close(done) }
		if !s.spawn(func() { defer release(); s.work(subject) }) {
			release()
		}
	case <-ctx.Done():
		close(done)
	}
	return done
}

// startAndWait waits a limited time for the subject's tasks, so that a request's effects are
// usually complete when it is answered.
func (s *Stores) startAndWait(ctx context.Context, subject grid.ID, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	select {
	case <-s.start(ctx, subject):
	case <-ctx.Done():
	}
}

// wake runs the callbacks that waited for a player to validate a subscription.
func (s *Stores) wake(ctx context.Context, p *purchase.Purchase) {
	if !p.Subscription || !s.backlog.Queues() {
		return
	}
	if woken, err := s.backlog.Wake(ctx, p.Subject()); err != nil {
		s.warn(p.Store, "failed to look for a subscription's waiting notifications", err)
	} else if woken {
		s.startAndWait(ctx, p.Subject(), time.Second)
	}
}

// work runs a subject's due tasks, and the callbacks that they queue. If a table is unavailable,
// the task stays due or its lease runs out, and poll finds it again.
func (s *Stores) work(subject grid.ID) {
	for s.draining.Err() == nil {
		ctx, cancel := context.WithTimeout(s.closed, timeout)
		t, err := s.backlog.Take(ctx, subject)
		if cancel(); t == nil || err != nil {
			return
		}
		queued, err := s.runTask(t)
		s.settle(t, err)
		for _, next := range queued {
			s.work(next)
		}
	}
}

// runTask runs a task and keeps its lease alive meanwhile.
func (s *Stores) runTask(t *purchase.Task) (queued []grid.ID, _ error) {
	ctx, cancel := context.WithTimeout(s.closed, taskTime)
	defer cancel()
	s.running.Go(func() { s.keepLease(ctx, t, cancel) })
	n := t.Notification
	if n == nil {
		return s.session(t.Store, purchase.Credentials{}).process(ctx, t.Message)
	}
	callback := s.callbacks(t.Store, n.Purchase.Subscription)
	switch {
	case callback != nil:
		return nil, s.backlog.RunCallback(ctx, t, callback)
	case t.Failures > 0 || t.HasWritten():
		return nil, errors.New("the callback has started before, and its function is gone")
	}
	return nil, nil
}

// keepLease renews a task's lease until ctx ends. It stops the task before another node can take it
// over, or as soon as one has.
func (s *Stores) keepLease(ctx context.Context, t *purchase.Task, stop func()) {
	const every, heldFor = purchase.LeaseTime / 5, purchase.LeaseTime * 9 / 10
	expiry := time.AfterFunc(heldFor, stop)
	defer expiry.Stop()
	for tick := time.Tick(every); ; {
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
		sent := time.Now()
		if err := s.backlog.Renew(ctx, t); err == nil {
			expiry.Reset(heldFor - time.Since(sent))
		} else if errors.Is(err, purchase.ErrLeaseLost) {
			stop()
		}
	}
}

// settle deletes or postpones a task that has run, and reports its failure.
func (s *Stores) settle(t *purchase.Task, failure error) {
	isMessage := t.Notification == nil
	if isMessage && failure != nil && fault.CodeOf(failure) != fault.Unavailable {
		s.count(t.Store, func(x *Stats) { x.Notifications.Refused++ })
		s.log.Warn("refused a store's notification", append(about(t), "error", failure)...)
		failure = nil
	}
	// Record the outcome even during Close, because otherwise the callback would run again.
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	var err error
	if failure == nil {
		err = s.backlog.Finish(ctx, t)
	} else {
		err = s.postpone(ctx, t, failure)
	}
	if err != nil {
		s.warn(t.Store, "failed to record the outcome of a notification, which will resume", err)
	}
}

func (s *Stores) postpone(ctx context.Context, t *purchase.Task, failure error) error {
	s.count(t.Store, func(x *Stats) { x.Retries++ })
	isUnsettled, err := s.backlog.Postpone(ctx, t, failure)
	if isUnsettled && err == nil {
		s.log.Error("a store's notification is unsettled; see 'throng admin unsettled list'",
			append(about(t), "error", failure)...)
	} else {
		s.warn(t.Store, "a store's notification failed, and will be retried", failure)
	}
	return err
}

// about returns the log attributes that identify a task.
func about(t *purchase.Task) []any {
	if n := t.Notification; n != nil {
		store := cmp.Or(n.Purchase.Provider, t.Store.String())
		return []any{"store", store, "type", n.Type, "product", n.Purchase.Product,
			"transaction", n.Purchase.Transaction, "user", n.Purchase.User.String()}
	}
	return []any{"store", t.Store.String(), "message", t.Message}
}
