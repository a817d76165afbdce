package gift

import (
	"context"
	"encoding/binary"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/session"
)

const (
	pollEvery  = time.Second     // how often a node looks for new gifts
	retryAfter = 5 * time.Second // the pause after retries, or a visit to the connected players
	timeout    = 5 * time.Second // for one player's gifts
	workers    = 32
	waitingMax = 1 << 15
	stoppedMax = 10 * ActiveMax
)

// Deliverer delivers gifts to the players who are active on a node. It implements grid.Gifts, and
// is safe for concurrent use.
//
// While no gift is active, a login or request costs it one atomic load. Otherwise it remembers the
// players who have all their gifts, so each costs one read of gift_claims per node and gift.
type Deliverer struct {
	services *grid.Services
	log      *slog.Logger

	refreshing sync.Mutex
	// stopped lists the last gifts that left the roster early. It is guarded by refreshing.
	stopped []identity

	roster           atomic.Pointer[roster]
	offered, retries chan grid.ID
	revisit          atomic.Bool // a connected player may be missing a gift

	delivered, failed atomic.Int64
}

// NewDeliverer returns a Deliverer that has no gifts until Refresh or Run is called.
func NewDeliverer(s *grid.Services, log *slog.Logger) *Deliverer {
	d := &Deliverer{services: s, log: log, offered: make(chan grid.ID, waitingMax),
		retries: make(chan grid.ID, waitingMax)}
	d.Forget()
	return d
}

func newTask(s *grid.Services, log *slog.Logger) grid.Task {
	if s.Records == nil {
		return grid.Task{Metrics: new(Deliverer).Metrics}
	}
	d := NewDeliverer(s, log)
	s.Gifts = d
	return grid.Task{Run: d.Run, Active: d.Offer, Await: d.Await, Metrics: d.Metrics,
		Load: func(ctx context.Context) { d.Forget(); d.Refresh(ctx) }}
}

// Forget drops the gifts and who has them, because the database has gone back in time. The next
// Refresh reads them again.
func (d *Deliverer) Forget() {
	d.refreshing.Lock()
	defer d.refreshing.Unlock()
	d.roster.Store(&roster{served: sync.OnceValue(func() *served { return new(served) })})
}

// Metrics reports the deliveries.
func (d *Deliverer) Metrics(r *metrics.Registry) {
	r.Counter("throng_gifts_delivered_total", "Gifts that this node has given to a player.",
		d.delivered.Load())
	r.Counter("throng_gifts_failed_total", "Attempts to deliver a player's gifts that failed. "+
		"They are retried.", d.failed.Load())
}

// Active returns the number of active gifts, and of the players on their lists. d may be nil.
func (d *Deliverer) Active() (gifts, listed int64) {
	if d != nil {
		for _, e := range d.roster.Load().entries {
			gifts, listed = gifts+1, listed+int64(e.Listed)
		}
	}
	return gifts, listed
}

// pending returns the roster if the user may be missing one of its gifts, and otherwise nil.
func (d *Deliverer) pending(user grid.ID) *roster {
	if r := d.roster.Load(); len(r.entries) > 0 && !r.served().has(user, r.gifts) {
		return r
	}
	return nil
}

// Offer starts the delivery to a user who is active on this node. It does not block.
func (d *Deliverer) Offer(user grid.ID) {
	if d.pending(user) != nil {
		d.enqueue(d.offered, user)
	}
}

func (d *Deliverer) enqueue(queue chan<- grid.ID, user grid.ID) {
	select {
	case queue <- user:
	default:
		d.revisit.Store(true) // a player without a socket is offered again with the next request
	}
}

// Await delivers a user's gifts before it returns. A failed delivery is retried later.
func (d *Deliverer) Await(ctx context.Context, user grid.ID) {
	r := d.pending(user)
	if r == nil {
		return
	}
	// The user's own last gift is remembered too, so that a gift for others costs no read.
	if due := r.giftsFor(user); len(due) > 0 {
		last := due[len(due)-1].Number
		if !r.served().has(user, last) && !d.tryDelivery(ctx, due, user) {
			return
		}
		r.served().add(user, last)
	}
	r.served().add(user, r.gifts)
}

// tryDelivery reports whether a delivery has succeeded, and otherwise queues a retry.
func (d *Deliverer) tryDelivery(ctx context.Context, due []*Record, user grid.ID) bool {
	ctx, cancel := clock.WithTimeout(ctx, d.services.Clock, timeout)
	defer cancel()
	err := d.deliver(ctx, due, user)
	if err != nil {
		if d.enqueue(d.retries, user); d.failed.Add(1)%1000 == 1 {
			d.log.Warn("delivering a gift failed, and is retried", "user", user, "error", err)
		}
	}
	return err == nil
}

// Run delivers gifts until ctx ends. The origin identifies this node's connections.
func (d *Deliverer) Run(ctx context.Context, origin grid.Origin) {
	var running sync.WaitGroup
	defer running.Wait()
	visited := make(chan grid.ID) // apart from the offers, so that a login need not wait in line
	for range workers {
		running.Go(func() {
			for ctx.Err() == nil {
				select {
				case user := <-d.offered:
					d.Await(ctx, user)
				case user := <-visited:
					d.Await(ctx, user)
				case <-ctx.Done():
				}
			}
		})
	}
	running.Go(func() {
		for pause := pollEvery; clock.Sleep(ctx, d.services.Clock, pause) == nil; {
			pause = pollEvery
			for range len(d.retries) {
				d.Offer(<-d.retries)
				pause = retryAfter
			}
			if d.revisit.Swap(false) {
				d.visit(ctx, origin, visited)
				pause = retryAfter
			}
		}
	})
	for clock.Sleep(ctx, d.services.Clock, pollEvery) == nil {
		d.Refresh(ctx)
	}
}

// Refresh reloads the active gifts. It keeps the old ones while the database is unavailable.
// It also stops the gifts of modules that were rolled back.
func (d *Deliverer) Refresh(ctx context.Context) {
	s := d.services
	ctx, cancel := clock.WithTimeout(ctx, s.Clock, timeout)
	defer cancel()
	d.refreshing.Lock()
	defer d.refreshing.Unlock()
	old := d.roster.Load()
	var r *roster
	err := s.Records.View(ctx, func(v record.Reader) (err error) {
		r, err = loadRoster(v, old, s.Clock.Micros())
		return err
	})
	if err != nil {
		r = old
	}
	// Read the marks after the gifts. A rollback reads in the other order, so one of the two sees
	// a gift that is sent while its modules are marked.
	r, err = r.withoutRolledBack(ctx, s.Calls)
	if err != nil || !d.keepStopped(ctx, old, r) {
		return
	}
	d.roster.Store(r)
	if r.gifts != old.gifts && len(r.entries) > 0 {
		d.revisit.Store(true)
	}
	for _, name := range r.rolledBack {
		if _, err := end(ctx, s, name, byRollback); err != nil {
			return // the next poll retries
		}
	}
}

// identity tells a gift from a later one, which can have its name and number after the database has
// gone back in time.
type identity struct {
	name string
	sent int64
}

// keepStopped stops the gifts of a new roster again whose stop the database has lost. It reports
// whether there were none, so that the roster can be used.
func (d *Deliverer) keepStopped(ctx context.Context, old, r *roster) (usable bool) {
	if r == old {
		return true
	}
	active, now := make(map[identity]bool), d.services.Clock.Micros()
	for _, e := range r.entries {
		active[identity{e.Name, e.Sent}] = true
	}
	usable = true
	for _, id := range d.stopped {
		if active[id] {
			_, err := end(ctx, d.services, id.name, byRequest)
			d.log.Warn("stopping a gift again, because the database has lost its stop",
				"gift", id.name, "error", err)
			usable = false
		}
	}
	for _, e := range old.entries {
		id := identity{e.Name, e.Sent}
		if usable && r.changes > old.changes && !active[id] && e.Ends > now {
			d.stopped = append(d.stopped[max(0, len(d.stopped)+1-stoppedMax):], id)
		}
	}
	return usable
}

// visit passes on the players who are connected to this node and may be missing a gift.
func (d *Deliverer) visit(ctx context.Context, origin grid.Origin, to chan<- grid.ID) {
	here := func(at grid.Address) bool { return at.Origin == origin }
	for slot := grid.Slot(0); slot < grid.Slots && ctx.Err() == nil; slot++ {
		if session.EachUsers(ctx, d.services.Calls, slot, func(users []session.User) error {
			for _, u := range users {
				if slices.ContainsFunc(u.At, here) && d.pending(u.ID) != nil {
					select {
					case to <- u.ID:
					case <-ctx.Done():
					}
				}
			}
			return ctx.Err()
		}) != nil {
			d.revisit.Store(true)
		}
	}
}

// served is a cache of the users who have all gifts up to a number. It stores hashes in sets of
// four, takes 16 MiB, and needs no lock. A user who drops out of it costs another read.
type served [1 << 19][4]atomic.Uint64

func (s *served) locate(user grid.ID, number uint64) (*[4]atomic.Uint64, uint64) {
	var b [24]byte
	binary.LittleEndian.PutUint64(b[copy(b[:], user[:]):], number)
	hash := xxhash.Sum64(b[:])
	return &s[hash>>45], hash | 1
}

func (s *served) has(user grid.ID, number uint64) bool {
	set, hash := s.locate(user, number)
	for i := range set {
		if set[i].Load() == hash {
			return true
		}
	}
	return false
}

// add puts the user first in its set, and drops the oldest entry.
func (s *served) add(user grid.ID, number uint64) {
	set, hash := s.locate(user, number)
	for i, moved := 0, hash; i < len(set) && (i == 0 || moved != hash); i++ {
		moved = set[i].Swap(moved)
	}
}
