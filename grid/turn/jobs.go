package turn

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
)

// keepLevel is the feature level from which no JobEnded is lost: the job has its own copy of the
// match, and a match whose timeout keeps failing stays.
const keepLevel = 8

// queueEnded queues the job for a match that has just ended. The job may wait for an operator for
// longer than the slot keeps the match.
func (s *Matches) queueEnded(t *grid.Turn, m *Match) {
	j := job.Job{Handler: JobEnded, Subject: m.ID.String(), At: t.Stamp / 1e6}
	if t.FeatureLevel >= keepLevel {
		final := s.shown(m).clone()
		for i := range final.Players {
			final.Players[i].view = ""
		}
		j.Data = string(final.append(nil))
	}
	job.Add(t, j)
}

// EndedMatch returns the match of a JobEnded.
func EndedMatch(ctx context.Context, calls grid.Calls, j job.Job) (*Match, error) {
	if j.Data != "" {
		return readMatch(new(pack.NewCursor([]byte(j.Data))))
	}
	// The job was queued below keepLevel.
	id, _ := grid.ParseID(j.Subject) // an invalid subject gives the zero ID, which no match has
	return Read(ctx, calls, id)
}

// Discard deletes a match whose turn is overdue, without a JobEnded. It is for an operator who
// discards the match's JobDue, and does nothing to any other match.
func Discard(ctx context.Context, calls grid.Calls, id grid.ID) error {
	_, err := calls.Repeat(ctx, slotOf(id), kindDiscard, appendRequest(nil, Request{Match: id}))
	return err
}

func (s *Matches) discard(t *grid.Turn, r Request) error {
	if m := s.find(r.Match); m != nil && m.late {
		s.remove(t, m)
	}
	return nil
}
