package authoritative

import (
	"cmp"
	"context"
	"errors"

	"github.com/thronggrid/throng/grid/record/steplog"
	"github.com/thronggrid/throng/grid/script/job"
)

// After a rollback, a match may resume from a state that it had left behind. It then compares that
// state with what the database has logged (package steplog):
//
//   - A match that has not written since continues.
//   - One that has written and ended, with all of its tasks, is removed without Ended.
//   - One that has written without ending cannot continue, because it would pay again. It ends, and
//     its Ended waits for an operator. Without Ended, it is listed as lost.
//
// Where no database can tell, the match continues, but its Ended waits for an operator too.

// standing is the part of a savedMatch that matters after a rollback.
type standing struct {
	savedAt    int64  `codec:"omitempty"` // in µs
	hasWritten bool   `codec:"omitempty"` // a step has called the server to write
	waitsFor   string `codec:"omitempty"` // why Ended needs an operator, or ""
}

// past keeps a restored match from repeating its payments.
type past struct {
	l *loop
	standing
	isLost bool // it has written since, and has no Ended
}

func (p *past) now() standing {
	s := p.standing
	s.savedAt = p.l.host.Clock.Micros()
	return s
}

// check follows the loading of a checkpoint. After an error, the match must not continue here.
func (p *past) check() error {
	l := p.l
	known := l.host.Past
	if !known.Precedes(p.savedAt) || !l.host.slots().AtLevel(plainStepsLevel) {
		return nil
	}
	ctx, cancel := context.WithTimeout(l.host.ctx, commandTimeout)
	defer cancel()
	story, err := known.StoryOf(ctx, l.record.ID)
	// A match may have been saved again before the rollback was noticed.
	isAhead := story.LastWrite > p.savedAt || story.End.IsEnd
	// The database may have dropped the request IDs of a step that it has seen finish.
	isInStep := l.steps.current != nil && story.LastWrite > p.savedAt
	mayRepeat := story.LastWrite > known.To || isInStep
	hasWrittenSince := isAhead && mayRepeat
	p.isLost = hasWrittenSince && !story.IsSettled() && !l.rules.Ends
	if err == nil && p.isLost {
		err = known.AddLost(ctx, l.record.ID, l.record.Module, &story)
	} else if err == nil && (story.LastWrite != 0 || story.End.IsEnd) {
		err = known.DiscardLost(ctx, l.record.ID)
	}
	if err != nil {
		l.rescan = l.host.pause(l.host.ctx, retryDelay)
		return errNotOwner
	}
	isNeverSettled := story.IsSettled() || p.isLost
	switch {
	case hasWrittenSince && isNeverSettled:
		l.rules.Ends = false
		l.steps.current = nil
	case hasWrittenSince:
		p.waitsFor = job.FailureText(errors.New(steplog.Begun + story.DescribeStakes()))
	case known.Holds:
		p.waitsFor = cmp.Or(p.waitsFor, steplog.Held)
		if l.steps.current != nil { // a step that has begun is restored work too
			return errTerminated
		}
		return nil
	default:
		return nil
	}
	l.log().Warn("a restored match ends, because it has written since its state was saved",
		"had_ended", story.End.IsEnd, "payments", story.DescribeStakes())
	return errTerminated
}

// hold leaves the last step of a match to an operator, if it must not run by itself.
func (p *past) hold(s *step) {
	if p.waitsFor != "" && s.attempts < job.AttemptsMax {
		s.attempts = job.AttemptsMax
		s.failure = p.waitsFor
	}
}

// logEnd records that a match has been removed, and owes nothing but its tasks.
func (p *past) logEnd() {
	l := p.l
	hasEffects := p.hasWritten || l.tasks.lastTask > 0
	if hasEffects && !p.isLost {
		l.host.Past.NoteEnd(l.host.ctx, steplog.Entry{Owner: l.record.ID, HasWritten: true,
			Function: steplog.MatchFunction + l.record.Module, Tasks: l.tasks.lastTask})
	}
}
