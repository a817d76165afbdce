package job

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record/steplog"
)

// After a rollback, the queue and the jobs' sources ask for jobs that have run since. The database
// recognises them by what they are for, because their numbers in the queue may differ.

// logName returns the job's name in package steplog. A task's owner is its match, and other jobs
// have no task.
func (c *claim) logName() (owner, task grid.ID) {
	j := c.Job
	switch j.Handler {
	case MatchTask:
		_, name, _ := strings.CutLast(j.Subject, "/")
		id, _, _ := strings.Cut(name, ".") // a match's name ends with its node
		if match, err := grid.ParseID(id); err == nil {
			return match, c.clientID()
		}
	case TurnEnded: // a restored match may end later, and in another way
		j = Job{Handler: j.Handler, Subject: j.Subject}
	}
	sum := sha256.Sum256(j.Append(nil))
	return grid.ID(sum[:len(grid.ID{})]), grid.ID{}
}

// clockMargin allows for a job that runs on a node whose clock is behind.
const clockMargin = time.Minute

// historyMargin covers the second by which steplog.Past.To is early. A write that is just missing
// from the history is sent again with its request ID, as after a crash.
const historyMargin = 2 * time.Second

func (c *claim) readStory(ctx context.Context) (steplog.Story, error) {
	owner, task := c.logName()
	if task == (grid.ID{}) {
		return c.Past.StoryOf(ctx, owner)
	}
	return c.Past.StoryOfTask(ctx, owner, task, time.Unix(c.At, 0).Add(-clockMargin).UnixMicro())
}

// checkPast ends the attempt of a job that has finished before a rollback, or may have run then.
func (c *claim) checkPast(ctx context.Context) (mayRun bool, _ error) {
	isRestored := c.Past.Precedes(c.At * time.Second.Microseconds())
	mayHaveRun := isRestored || c.Handler == TurnEnded
	onlyMoves := c.Handler == TurnDue // its match has gone back together with the job
	if c.step == nil || !mayHaveRun || onlyMoves {
		return true, nil
	}
	story, err := c.readStory(ctx)
	if err != nil {
		return false, fmt.Errorf("%w: look for an earlier run: %w", ErrInterrupted, err)
	}
	// A job that has written only to slots must run again, because they have gone back.
	hasLostWrites := story.End.HasWritten && story.LastWrite == 0
	// The restored history has the writes from before the backup, so the job resumes after them.
	resumes := c.pieces > 0 && story.LastWrite <= c.Past.To+historyMargin.Microseconds()
	isOperatorsRetry := c.step.Failures >= AttemptsMax
	end := endCommand{leaseID: c.leaseID}
	switch {
	case story.End.IsEnd && !hasLostWrites:
	case isOperatorsRetry:
		return true, nil
	case story.LastWrite != 0 && !resumes:
		end.failure = FailureText(errors.New(steplog.Begun + story.DescribeStakes()))
	case isRestored && c.Past.Holds:
		end.failure = steplog.Held
	default:
		return true, nil
	}
	end.failed = end.failure != ""
	end.waits = end.failed
	if _, err := c.command(ctx, kindEnd, appendEndCommand(nil, end)); err != nil {
		return false, fmt.Errorf("%w: end it: %w", ErrInterrupted, err)
	}
	if end.failed {
		return false, fmt.Errorf("%w: %s", ErrRestored, end.failure)
	}
	return false, nil
}

// ErrRestored means that RunNext has left a restored job to an operator.
var ErrRestored = errors.New("the job waits for an operator")

// logEnd records that the job has succeeded.
func (c *claim) logEnd(ctx context.Context, journal *Journal) {
	if c.Handler == TurnDue {
		return
	}
	owner, task := c.logName()
	c.Past.NoteEnd(ctx,
		steplog.Entry{Owner: owner, Step: task, HasWritten: HasEffects(journal.Entries)})
}
