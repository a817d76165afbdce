package script

import (
	"context"
	"errors"

	"github.com/thronggrid/throng/grid/script/job"
)

// runMatchTask runs a job of the type job.MatchTask.
func (r *Runtime) runMatchTask(context.Context, job.Job) error {
	return errors.New("this server cannot run a match's tasks")
}
