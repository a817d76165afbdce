package authoritative

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/script/job"
)

// A task is work that a match leaves to the job queue. It goes to the slot in the same command as a
// state that has asked for it, so a crash keeps or undoes both. Tasks are numbered, and the slot
// queues each number once.

// The limits of a match's tasks.
const (
	TasksMax         = 1024      // tasks of one match that are not saved yet
	TasksBytesMax    = 256 << 10 // their names and data
	TaskNameBytesMax = 128       // length of a task's name
)

// taskDelay is the checkpoint interval of a match that has unsaved tasks. A shorter one would make
// an arena save its state in most ticks.
const taskDelay = 250 * time.Millisecond

// task is a call that a match has asked for.
//
//codec:generate append=.append decode=readTask
type task struct{ name, data string }

// taskList has a match's latest tasks.
type taskList struct {
	lastTask uint64 `codec:"omitempty"` // the number of the last one, counted from 1
	tasks    []task `codec:"omitempty"`
}

// after returns the tasks with a higher number than the given one.
func (t taskList) after(number uint64) []task {
	count := min(t.lastTask-min(number, t.lastTask), uint64(len(t.tasks)))
	return t.tasks[len(t.tasks)-int(count):]
}

// upTo returns the list without those tasks.
func (t taskList) upTo(number uint64) taskList {
	count := len(t.tasks) - len(t.after(number))
	return taskList{min(number, t.lastTask), slices.Clip(t.tasks[:count])}
}

// queueTasks passes a command's new tasks to the job queue, and counts them in its record.
//
// It ignores Turn.FeatureLevel, which may lag and would then lose payments. No older replica gets
// such a command, because AddTask fails until the upgrade is finalised.
func (c *keyedChange) queueTasks(t *grid.Turn, was *record) {
	for _, x := range c.after(was.queuedTasks) {
		job.Add(t, job.Job{Handler: job.MatchTask, At: t.Stamp / time.Second.Microseconds(),
			Subject: was.Module + "/" + x.name + "/" + match.Name(was.ID), Data: x.data})
	}
	c.queuedTasks = max(was.queuedTasks, c.lastTask)
}

// tasks has a running match's tasks that its slot may not have yet.
type tasks struct {
	taskList
	bytes int
	saved uint64 // the number of the last one that the handler's saved state has asked for
}

var errTasksNeedUpgrade = fault.New(fault.FailedPrecondition,
	"a match can have tasks only after the upgrade has been finalised")

func (x *tasks) add(name, data string) error {
	err := cmp.Or(checkSize("a task's name", len(name), TaskNameBytesMax),
		checkSize("a task's data", len(data), job.DataBytesMax))
	if err != nil {
		return err
	}
	bytes := x.bytes + len(name) + len(data)
	if len(x.tasks) >= TasksMax || bytes > TasksBytesMax {
		return fault.New(fault.ResourceExhausted, "the match has reached the limit of %d unsaved "+
			"tasks or %d KiB: put several payments into one task", TasksMax, TasksBytesMax>>10)
	}
	x.tasks = append(x.tasks, task{name, data})
	x.lastTask++
	x.bytes = bytes
	return nil
}

func (x *tasks) exist() bool { return len(x.tasks) > 0 }

func (x *tasks) areMany() bool { return len(x.tasks) > TasksMax/2 || x.bytes > TasksBytesMax/2 }

func (x *tasks) noteSaved() { x.saved = x.lastTask }

// ofSavedState returns the tasks that must be stored with the handler's saved state.
func (x *tasks) ofSavedState() taskList { return x.upTo(x.saved) }

// noteQueued drops the tasks up to a number, which the slot has.
func (x *tasks) noteQueued(number uint64) { x.set(taskList{x.lastTask, x.after(number)}) }

// undoAfter takes back the tasks after a number.
func (x *tasks) undoAfter(number uint64) { x.set(x.upTo(number)) }

func (x *tasks) set(list taskList) {
	x.taskList = list
	x.bytes = 0
	for _, t := range list.tasks {
		x.bytes += len(t.name) + len(t.data)
	}
	if len(list.tasks) == 0 {
		x.tasks = nil
	}
}

func (x *tasks) restore(saved taskList) {
	x.set(saved)
	x.noteSaved()
}
