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
	// TasksMax is how many of one store's notifications can wait in the Backlog. A callback without
	// a player does not count, because most of those wait for ever.
	TasksMax = 1 << 17
	// MessageAttemptsMax is how often the store is asked about a message before an operator must
	// decide. That takes three days.
	MessageAttemptsMax = 84
	// LeaseTime is how long a task stays with a node that has stopped renewing it.
	LeaseTime = 15 * time.Second

	lanes = 16 // tasks are counted in this many rows, so that transactions rarely conflict
	byDue = "by_due"

	// uncountedLevel is the feature level from which all nodes know Task.IsUncounted.
	uncountedLevel = 8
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
	Failure      string        `json:",omitempty"` // the error of the latest attempt
	Progress     *Progress     `json:",omitempty"` // nil until a callback starts
	IsUncounted  bool          `json:",omitempty"` // it had no player when it was added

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
	r := queueOf(subject)
	r.Backward = true
	last, err := firstTask(tx, r)
	if err != nil {
		return err
	}
	t.subject = subject
	t.due = t.Since
	if last != nil {
		t.number = last.number + 1
		t.due = forever
	}
	count, err := t.addToLane(tx, 1)
	if err != nil {
		return err
	}
	if count > TasksMax/lanes {
		return Unavailable("too many notifications are waiting")
	}
	return t.put(tx)
}

// addToLane changes the count of the task's lane, and returns it. An uncounted task returns 0.
func (t *Task) addToLane(tx record.Tx, change int64) (int64, error) {
	if t.IsUncounted {
		return 0, nil
	}
	return addToMark(tx, laneOf(t.Store, t.subject[0]), change)
}

func addToMark(tx record.Tx, id grid.ID, change int64) (int64, error) {
	n, err := getNumber(tx, marks, id)
	if err != nil {
		return 0, err
	}
	return n + change, putNumber(tx, marks, id, n+change)
}

// pop deletes the first task of a queue, and makes the next one due. It returns that task, or nil.
func pop(tx record.Tx, t *Task) (*Task, error) {
	if t.IsUnsettled() {
		if _, err := addToMark(tx, unsettledMark(), -1); err != nil {
			return nil, err
		}
	}
	if _, err := t.addToLane(tx, -1); err != nil {
		return nil, err
	}
	if err := tx.Delete(tasks, t.key()...); err != nil {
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

// Wake makes the first task of a subject due, unless it is running or has failed. It reports
// whether it did.
func (b *Backlog) Wake(ctx context.Context, subject grid.ID) (woken bool, _ error) {
	err := b.update(ctx, func(tx record.Tx, now int64) error {
		t, err := firstTask(tx, queueOf(subject))
		woken = err == nil && t != nil && t.lease == 0 && t.Failures == 0
		if !woken {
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

// Waiting returns the number of a store's tasks that count towards TasksMax.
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
// purchase as it is stored now, unless an earlier attempt has written something. If the purchase
// has no owner, the callback waits for a validation.
func (b *Backlog) Take(ctx context.Context, subject grid.ID) (taken *Task, _ error) {
	err := b.update(ctx, func(tx record.Tx, now int64) error {
		taken = nil
		t, stored, err := firstDue(tx, subject, now)
		if t == nil || err != nil {
			return err
		}
		if stored != nil && stored.User == (grid.ID{}) {
			t.due, t.lease = now+(24*time.Hour).Microseconds(), 0 // Wake ends the wait sooner
			return t.put(tx)
		}
		if t.Notification != nil && t.Progress == nil {
			t.Progress = newProgress(b.Services.Calls, now)
		}
		t.due, t.lease, taken = now+LeaseTime.Microseconds(), now, t
		if err = t.put(tx); stored != nil {
			// A validation since the refund has granted the goods by itself.
			seen := stored.Subscription || t.Notification.Purchase.SeenBefore
			wasUngranted := t.Notification.Purchase.Ungranted
			t.Notification.describe(stored)
			t.Notification.Purchase.Ungranted = stored.Ungranted || wasUngranted
			t.Notification.Purchase.SeenBefore = t.Notification.Purchase.SeenBefore && seen
		}
		if t.HasWritten() {
			t.Notification.Purchase = *t.Progress.Argument
		}
		return err
	})
	return taken, err
}

// firstDue deletes a subject's outdated callbacks, and returns its first task if that is due. For a
// callback that has not written anything, it also returns the stored purchase.
func firstDue(tx record.Tx, subject grid.ID, now int64) (*Task, *Purchase, error) {
	t, err := firstTask(tx, queueOf(subject))
	for err == nil && t != nil && t.due <= now {
		if t.Notification == nil || t.HasWritten() {
			return t, nil, nil
		}
		stored, isOutdated, checkErr := t.Notification.check(tx, now)
		if checkErr != nil || !isOutdated {
			return t, stored, checkErr
		}
		t, err = pop(tx, t)
	}
	return nil, nil, err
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

// Finish deletes a task that has succeeded. Its step is then over for good.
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
