package job

import "context"

// CallOutside makes a call to a system outside the cluster. In a job it stores the result in the
// history, and if the job runs again, the nth call with the same name returns the nth stored
// result. Only a call that was in progress when the job was interrupted can be repeated.
func CallOutside(ctx context.Context, name string, call func() ([]byte, error)) ([]byte, error) {
	j := historyOf(ctx)
	if j == nil {
		return call()
	}
	reply, err := j.callOutside(ctx, name, call)
	if err == nil {
		j.effects.Add(1)
	}
	return reply, err
}

func (j *history) callOutside(
	ctx context.Context, name string, call func() ([]byte, error),
) ([]byte, error) {
	key := keyOf(0, nil, []byte(name))
	if before, found := j.recall(key); found {
		return before.reply, before.err
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	// Save the job's earlier reads first, because the call may depend on them. This also fails if
	// another runner has taken over the job.
	if err := j.store(ctx, j.fresh); err != nil {
		return j.decided(nil, err)
	}
	reply, err := call()
	// Record temporary errors too. The script has seen them, and leaving one out would give each
	// later result to the wrong call.
	j.buffer(entryRead, key, reply, err)
	if err == nil && !j.journal.isNeverRetried {
		j.buffer(entryEffect, 0, nil, nil)
	}
	if err := j.store(ctx, j.fresh); err != nil {
		return j.decided(nil, err)
	}
	return reply, err
}
