package purchase

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

const (
	// TasksMax is how many of one store's notifications can wait in the Backlog. Notifications
	// whose player is unknown may fill half of it.
	TasksMax = 1 << 17
	// TaskAgeMax is how long a notification is retried, or waits for its player.
	TaskAgeMax = 30 * 24 * time.Hour
	// LeaseTime is how long a task stays with a node that has stopped renewing it.
	LeaseTime = 15 * time.Second

	lanes = 16 // tasks are counted in this many rows, so that transactions rarely conflict
	byDue = "by_due"
)

// tasks holds a queue for each subject, which is a purchase or an unverified message. Only the
// first task of a queue is ever due. While its lease is nonzero, due is the end of that lease.
var tasks = Task{}.table(record.Table{Name: "iap_tasks",
	Indexes: []record.Index{{Name: byDue, Columns: []string{"due"}}}})

// Task is a store's message that must be verified and recorded, or a callback that must run.
//
//codec:generate row
type Task struct {
	Store        Store
	Since        int64         // when the task was added, in Unix microseconds
	Failures     int           `json:",omitempty"`
	Message      string        `json:",omitempty"`
	Notification *Notification `json:",omitempty"` // nil for a message

	subject grid.ID `key:"subject"`
	number  int64   `key:"number"`
	due     int64   `column:"due"`
	lease   int64   `column:"lease"`
}

// Subject identifies the queue that holds the callbacks for p.
func (p *Purchase) Subject() grid.ID {
	return grid.UserID(tableOf(p.Subscription).Name, p.rowKey())
}

func (t *Task) put(tx record.Tx) error {
	text, _ := json.Marshal(t) // strings and numbers always encode
	row := t.row()
	row.Doc = pack.AppendBytes(pack.AppendString(pack.AppendMap(nil, 1), "task"), text)
	return tx.Put(tasks, row)
}

func parseTask(row *record.Row) (*Task, error) {
	t := new(taskOf(row))
	in := pack.NewCursor(row.Doc)
	in.Map()
	in.Skip()
	return t, json.Unmarshal(in.Bytes(), t)
}

func queueOf(subject grid.ID) record.Range {
	return record.Range{Prefix: []record.Value{record.UUID(subject)}, Limit: 1}
}

// firstTask returns the first task in a range, or nil.
func firstTask(v record.Reader, r record.Range) (*Task, error) {
	page, err := v.Scan(tasks, r)
	if err != nil || len(page.Rows) == 0 {
		return nil, err
	}
	return parseTask(page.Rows[0])
}

func laneOf(store Store, n byte) grid.ID { return grid.ID{byte(store), n % lanes} }

// push appends a task to a queue, unless the store already has about TasksMax tasks.
func push(tx record.Tx, subject grid.ID, t Task) error {
	r, lane := queueOf(subject), laneOf(t.Store, subject[0])
	r.Backward = true
	last, err := firstTask(tx, r)
	count, countErr := getNumber(tx, marks, lane)
	if err := cmp.Or(err, countErr); err != nil {
		return err
	}
	if count >= TasksMax/lanes {
		return Unavailable("too many notifications are waiting")
	}
	if t.subject, t.due = subject, t.Since; last != nil {
		t.number, t.due = last.number+1, forever
	}
	return cmp.Or(putNumber(tx, marks, lane, count+1), t.put(tx))
}

// pop deletes the first task of a queue, and makes the next one due. It returns that task, or nil.
func pop(tx record.Tx, t *Task) (*Task, error) {
	lane := laneOf(t.Store, t.subject[0])
	count, err := getNumber(tx, marks, lane)
	if err := cmp.Or(err, putNumber(tx, marks, lane, count-1),
		tx.Delete(tasks, t.key()...)); err != nil {
		return nil, err
	}
	next, err := firstTask(tx, queueOf(t.subject))
	if next == nil || err != nil {
		return nil, err
	}
	next.due = next.Since
	return next, next.put(tx)
}

// Queues reports whether the Backlog has record tables, in which to keep its work.
func (b *Backlog) Queues() bool { return b != nil && b.Services.Records != nil }

func (b *Backlog) update(ctx context.Context, f func(tx record.Tx, now int64) error) error {
	return b.Services.Records.Update(ctx,
		func(tx record.Tx) error { return f(tx, b.Services.Clock.Micros()) })
}

// Accept stores a message as the task of a subject, unless the subject already has one.
func (b *Backlog) Accept(ctx context.Context, subject grid.ID, store Store, message string) error {
	return b.update(ctx, func(tx record.Tx, now int64) error {
		if t, err := firstTask(tx, queueOf(subject)); t != nil || err != nil {
			return err
		}
		return push(tx, subject, Task{Store: store, Since: now, Message: message})
	})
}

// Wake makes the first task of a subject due, unless it is running. It reports whether it did.
func (b *Backlog) Wake(ctx context.Context, subject grid.ID) (woken bool, _ error) {
	err := b.update(ctx, func(tx record.Tx, now int64) error {
		t, err := firstTask(tx, queueOf(subject))
		if woken = err == nil && t != nil && t.lease == 0; !woken {
			return err
		}
		t.due = min(t.due, now)
		return t.put(tx)
	})
	return woken, err
}

// Due returns some of the subjects that have a task to run.
func (b *Backlog) Due(ctx context.Context) (subjects []grid.ID, _ error) {
	page, err := tables.Scan(ctx, b.Services.Records, tasks, record.Range{Index: byDue,
		To: []record.Value{record.Int(b.Services.Clock.Micros())}, Limit: PageMax})
	for _, row := range page.Rows {
		subjects = append(subjects, taskOf(row).subject)
	}
	return subjects, err
}

// Waiting returns the number of a store's tasks.
func (b *Backlog) Waiting(ctx context.Context, store Store) (sum int64, _ error) {
	ids := make([]grid.ID, lanes)
	for i := range ids {
		ids[i] = laneOf(store, byte(i))
	}
	rows, err := tables.GetMany(ctx, b.Services.Records, marks, tables.Keys(ids)...)
	for _, row := range rows {
		if row != nil {
			sum += row.Columns[0].Int()
		}
	}
	return sum, err
}

// Take leases the first task of a subject, or returns nil if none is due. A callback gets the
// purchase as it is stored now. If that has no owner, the callback waits for a validation, and Take
// returns it only once it is older than TaskAgeMax.
func (b *Backlog) Take(ctx context.Context, subject grid.ID) (taken *Task, _ error) {
	err := b.update(ctx, func(tx record.Tx, now int64) error {
		taken = nil
		t, err := firstTask(tx, queueOf(subject))
		var stored *Purchase
		for ; err == nil && t != nil && t.due <= now && t.Notification != nil; t, err = pop(tx, t) {
			var outdated bool
			if stored, outdated, err = t.Notification.check(tx, now); err != nil || !outdated {
				break
			}
		}
		if err != nil || t == nil || t.due > now {
			return err
		}
		if stored != nil && stored.User == (grid.ID{}) && now-t.Since < TaskAgeMax.Microseconds() {
			t.due, t.lease = now+(24*time.Hour).Microseconds(), 0 // Wake ends the wait sooner
			return t.put(tx)
		}
		t.due, t.lease, taken = now+LeaseTime.Microseconds(), now, t
		if err = t.put(tx); stored != nil {
			// A validation since the refund has granted the goods by itself.
			seen := stored.Subscription || t.Notification.Purchase.SeenBefore
			t.Notification.describe(stored)
			t.Notification.Purchase.SeenBefore = t.Notification.Purchase.SeenBefore && seen
		}
		return err
	})
	return taken, err
}

// ErrLeaseLost means that another worker has taken a task over.
var ErrLeaseLost = errors.New("another worker has taken the notification over")

// changeLeased calls f with the stored form of a task, or returns ErrLeaseLost.
func (b *Backlog) changeLeased(
	ctx context.Context, t *Task, f func(tx record.Tx, stored *Task, now int64) error,
) error {
	return b.update(ctx, func(tx record.Tx, now int64) error {
		stored, err := firstTask(tx, queueOf(t.subject))
		if err != nil || stored == nil || stored.number != t.number || stored.lease != t.lease {
			return cmp.Or(err, ErrLeaseLost)
		}
		return f(tx, stored, now)
	})
}

// Renew extends the lease of a task.
func (b *Backlog) Renew(ctx context.Context, t *Task) error {
	return b.changeLeased(ctx, t, func(tx record.Tx, t *Task, now int64) error {
		t.due = now + LeaseTime.Microseconds()
		return t.put(tx)
	})
}

// Postpone releases a task that failed. The pause doubles each time, from a second to an hour.
func (b *Backlog) Postpone(ctx context.Context, t *Task) error {
	return b.changeLeased(ctx, t, func(tx record.Tx, t *Task, now int64) error {
		pause := min(time.Second<<min(t.Failures, 12), time.Hour)
		t.due, t.lease, t.Failures = now+pause.Microseconds(), 0, t.Failures+1
		return t.put(tx)
	})
}

// Finish deletes a task.
func (b *Backlog) Finish(ctx context.Context, t *Task) error {
	return b.changeLeased(ctx, t, func(tx record.Tx, t *Task, _ int64) error {
		_, err := pop(tx, t)
		return err
	})
}

// Callbacks returns the notifications about a purchase whose callbacks have yet to succeed.
func (b *Backlog) Callbacks(ctx context.Context, p *Purchase) (all []*Notification, _ error) {
	r := queueOf(p.Subject())
	err := b.each(ctx, tasks, r, func(row *record.Row) error {
		t, err := parseTask(row)
		all = append(all, t.Notification)
		return err
	})
	return all, err
}
