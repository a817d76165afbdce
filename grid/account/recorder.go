package account

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// Accounts live in slots, which a restore takes back in time. The database therefore gets a copy of
// each account that changes, so that Reinstate can keep its bans, revocations and deletion.

const byTime = "by_time"

// change is the latest copy of an account.
//
//codec:generate row
type change struct {
	user    grid.ID `key:"user_id"`
	at      int64   `column:"changed"`        // in Unix µs
	encoded []byte  `doc:"account,omitempty"` // empty if it is deleted
}

// Changes has the accounts that have changed within deletionMemory.
var Changes = change{}.table(record.Table{Name: "account_changes", Owners: [][]string{},
	Indexes: []record.Index{{Name: byTime, Columns: []string{"changed"}}}})

const (
	// recordWait is how long a change waits for its copy. A ban must also work without the
	// database, so the copy is then made later.
	recordWait = time.Second
	recordRows = 256 // in one transaction
	// unrecordedMax limits the accounts that wait during an outage, at about 40 bytes each.
	unrecordedMax = 1 << 20
)

// Recorder copies the accounts that change in this node's shards. It is safe for concurrent use.
type Recorder struct {
	clock clock.Clock
	wake  chan struct{}

	mu        sync.Mutex
	users     map[grid.ID]bool
	waiting   []func()
	isWorking bool // Run is running, and its last attempt has succeeded in time
}

// NewRecorder returns a Recorder that only collects accounts until Run is called.
func NewRecorder(c clock.Clock) *Recorder {
	return &Recorder{clock: c, wake: make(chan struct{}, 1), users: map[grid.ID]bool{}}
}

// Note calls done once the accounts are copied, or that has taken too long. It does not block.
func (r *Recorder) Note(users []grid.ID, done func()) {
	r.mu.Lock()
	for _, user := range users[:min(len(users), max(0, unrecordedMax-len(r.users)))] {
		r.users[user] = true
	}
	waits := r.isWorking && len(users) > 0
	if waits {
		r.waiting = append(r.waiting, done)
	}
	r.mu.Unlock()
	if len(users) > 0 {
		r.wakeUp()
	}
	if !waits {
		done()
	}
}

func (r *Recorder) wakeUp() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// Run copies accounts until ctx ends.
func (r *Recorder) Run(ctx context.Context, calls grid.Calls, database record.Store) {
	r.setWorking(true)
	defer r.setWorking(false)
	for {
		select {
		case <-r.wake:
		case <-ctx.Done():
			return
		}
		users, waiting := r.take()
		release := sync.OnceFunc(func() { callAll(waiting) })
		late := r.clock.AfterFunc(recordWait, func() {
			r.setWorking(false)
			release()
		})
		left := r.record(ctx, calls, database, users)
		isInTime := late.Stop()
		release()
		r.setWorking(isInTime && len(left) == 0)
		if len(left) > 0 {
			r.Note(left, func() {})
			clock.Wait(r.clock, recordWait, ctx.Done())
		}
	}
}

func (r *Recorder) take() (users []grid.ID, waiting []func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	users = slices.Collect(maps.Keys(r.users))
	waiting = r.waiting
	r.users = map[grid.ID]bool{}
	r.waiting = nil
	return users, waiting
}

// setWorking lets nobody wait while copies fail.
func (r *Recorder) setWorking(is bool) {
	r.mu.Lock()
	r.isWorking = is
	var waiting []func()
	if !is {
		waiting = r.waiting
		r.waiting = nil
	}
	r.mu.Unlock()
	callAll(waiting)
}

func callAll(all []func()) {
	for _, f := range all {
		f()
	}
}

// record returns the accounts that it could not copy.
func (r *Recorder) record(
	ctx context.Context, calls grid.Calls, database record.Store, users []grid.ID,
) (left []grid.ID) {
	if !calls.AtLevel(reinstateLevel) { // the last release would keep a deleted player's copy
		return nil
	}
	c := Client{Calls: calls}
	for len(users) > 0 {
		some := users[:min(len(users), recordRows)]
		rows := make([]change, len(some))
		now := r.clock.Micros()
		// Each attempt reads the account again, so that a late copy never replaces a newer one.
		err := call.Each(len(some), func(i int) error {
			rows[i] = change{user: some[i], at: now}
			x, err := c.Get(ctx, some[i])
			if err == nil {
				rows[i].encoded = x.encode()
			} else if fault.CodeOf(err) != fault.NotFound {
				return err
			}
			return nil
		})
		if err == nil {
			err = database.Update(ctx, func(tx record.Tx) error { return putAll(tx, rows) })
		}
		if err != nil {
			return users
		}
		users = users[len(some):]
	}
	return nil
}

func putAll(tx record.Tx, rows []change) error {
	for i := range rows {
		if err := tx.Put(Changes, rows[i].row()); err != nil {
			return err
		}
	}
	return nil
}

// ExpireChanges deletes the old rows of Changes, given the time in Unix µs.
func ExpireChanges(ctx context.Context, database record.Store, now int64) error {
	last := record.Int(now - deletionMemory.Microseconds())
	return record.DeleteRange(ctx, database, Changes,
		record.Range{Index: byTime, To: []record.Value{last}})
}
