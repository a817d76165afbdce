package job

import (
	"context"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// Load describes how full the queue is.
//
//codec:generate reply
type Load struct {
	Jobs      int // in any state
	Unsettled int
	Bytes     int64    // see QueueBytesMax
	Paused    []string // the schedules that have reached ScheduleUnsettledMax
}

//codec:generate command
type loadQuery struct{}

func (s *Jobs) load(loadQuery) (Load, error) {
	l := Load{Jobs: s.byID.Len(), Unsettled: s.index.unsettled.Len(), Bytes: s.index.payload}
	for _, x := range s.plan.Schedules {
		if s.isPaused(x) {
			l.Paused = append(l.Paused, x.Name)
		}
	}
	return l, nil
}

// Refusal returns a RESOURCE_EXHAUSTED error if the queue is at a limit.
func (l *Load) Refusal() error {
	switch {
	case l.Unsettled >= UnsettledMax:
		return fault.New(fault.ResourceExhausted, "the limit of %d unsettled jobs is reached: an "+
			"operator must retry or discard them with 'throng admin unsettled'", UnsettledMax)
	case l.Jobs >= WaitingMax || l.Bytes >= QueueBytesMax:
		return fault.New(fault.ResourceExhausted, "the job queue has reached its limit of %d jobs "+
			"or %d MiB: see 'throng admin unsettled list'", WaitingMax, QueueBytesMax>>20)
	}
	return nil
}

// Room is a node's latest knowledge of the queue's Load. The node refreshes it about once a second.
// It is safe for concurrent use, and only Refresh blocks. A nil Room is never full.
//
// Work that arrives through an outbox cannot be refused, so its source asks a Room first.
type Room struct {
	load     atomic.Pointer[Load]
	expected chan struct{}
}

// NewRoom returns the Room of an empty queue.
func NewRoom() *Room { return &Room{expected: make(chan struct{}, 1)} }

// Load returns the result of the latest successful Refresh.
func (r *Room) Load() *Load {
	if r != nil {
		if l := r.load.Load(); l != nil {
			return l
		}
	}
	return new(Load)
}

// Refresh asks the queue for its Load.
func (r *Room) Refresh(ctx context.Context, calls grid.Calls) error {
	if !calls.AtLevel(stepLevel) {
		return nil
	}
	l, err := call.Query[Load](ctx, calls, home(), kindLoad, loadQuery{})
	if err == nil {
		r.load.Store(&l)
	}
	return err
}

// Check returns Load.Refusal to the source of a MatchTask. Without an error, it signals Expected.
func (r *Room) Check() error {
	if r == nil {
		return nil
	}
	if err := r.Load().Refusal(); err != nil {
		return err
	}
	select {
	case r.expected <- struct{}{}:
	default:
	}
	return nil
}

// Expected signals that this node is about to queue a MatchTask. The node then looks for tasks
// often, so that they start promptly while an idle cluster asks only once a second.
func (r *Room) Expected() <-chan struct{} { return r.expected }
