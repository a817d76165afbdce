package purchase

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// unsettledLevel is the feature level from which a task can be unsettled. After a rollback, the
// older release would never run such a task, nor the later ones of its subject.
const unsettledLevel = 8

// unsettledDue is the due time of a task that waits for an operator, so that the index finds those
// tasks. It delays only the later tasks of the same subject.
const unsettledDue = forever - 1

// unsettledMark is the key of the mark that counts the unsettled tasks.
func unsettledMark() grid.ID { return grid.UserID("unsettled", "tasks") }

// IsUnsettled reports whether the task has failed too often, and waits for an operator.
func (t *Task) IsUnsettled() bool { return t.due == unsettledDue }

// Name identifies the task for an operator. It differs from the names of the subject's other tasks,
// so that a repeated command does not discard the next one.
func (t *Task) Name() string {
	return fmt.Sprintf("%v.%08x", t.subject, uint32(t.Since+t.number))
}

// Unsettled returns a page of the unsettled tasks, and the cursor of the next page if there is one.
func (b *Backlog) Unsettled(
	ctx context.Context, after []byte, limit int,
) (all []*Task, next []byte, _ error) {
	if !b.Queues() {
		return nil, nil, nil
	}
	page, err := tables.Scan(ctx, b.Services.Records, tasks, record.Range{Index: byDue,
		Prefix: []record.Value{record.Int(unsettledDue)}, After: after, Limit: limit})
	if err != nil {
		return nil, nil, err
	}
	for _, row := range page.Rows {
		t, err := parseTask(row)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, t)
	}
	return all, page.Next, nil
}

// CountUnsettled returns the number of unsettled tasks.
func (b *Backlog) CountUnsettled(ctx context.Context) (count int64, _ error) {
	err := b.Services.Records.View(ctx, func(v record.Reader) (err error) {
		count, err = getNumber(v, marks, unsettledMark())
		return err
	})
	if count <= 0 || err != nil {
		return 0, err
	}
	// During an upgrade, an older node can remove a task without counting it.
	some, _, err := b.Unsettled(ctx, nil, 1)
	if len(some) == 0 {
		return 0, err
	}
	return count, nil
}

var errNoTask = fault.New(fault.NotFound,
	"there is no such notification: it was handled or discarded")

// taskNamed returns the task with a Name, if it is the first of its subject.
func taskNamed(v record.Reader, name string) (*Task, error) {
	text, _, _ := strings.Cut(name, ".")
	subject, err := grid.ParseID(text)
	if err != nil {
		return nil, errNoTask
	}
	t, err := firstTask(v, queueOf(subject))
	if err != nil {
		return nil, err
	}
	if t == nil || t.Name() != name {
		return nil, errNoTask
	}
	return t, nil
}

// Find returns the task with a Name, or NOT_FOUND.
func (b *Backlog) Find(ctx context.Context, name string) (t *Task, _ error) {
	if !b.Queues() {
		return nil, errNoTask
	}
	err := b.Services.Records.View(ctx, func(v record.Reader) (err error) {
		t, err = taskNamed(v, name)
		return err
	})
	return t, err
}

// Retry makes an unsettled task due for one more attempt, and returns its subject. Earlier writes
// are not repeated. The error is FAILED_PRECONDITION if the task is not unsettled.
func (b *Backlog) Retry(ctx context.Context, name string) (subject grid.ID, _ error) {
	return b.changeUnsettled(ctx, name, func(tx record.Tx, t *Task, now int64) error {
		t.due = now
		_, err := addToMark(tx, unsettledMark(), -1)
		return cmp.Or(err, t.put(tx))
	})
}

// Discard deletes an unsettled task. It has the same results as Retry.
func (b *Backlog) Discard(ctx context.Context, name string) (subject grid.ID, _ error) {
	return b.changeUnsettled(ctx, name, func(tx record.Tx, t *Task, _ int64) error {
		_, err := pop(tx, t)
		return err
	})
}

func (b *Backlog) changeUnsettled(
	ctx context.Context, name string, change func(tx record.Tx, t *Task, now int64) error,
) (subject grid.ID, _ error) {
	if !b.Queues() {
		return subject, errNoTask
	}
	err := b.update(ctx, func(tx record.Tx, now int64) error {
		t, err := taskNamed(tx, name)
		if err != nil {
			return err
		}
		if !t.IsUnsettled() {
			return fault.New(fault.FailedPrecondition,
				"the notification is not unsettled: it is running, or about to run")
		}
		subject = t.subject
		return change(tx, t, now)
	})
	return subject, err
}
