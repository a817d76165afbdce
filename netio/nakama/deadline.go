package nakama

import (
	"context"
	"sync/atomic"
	"time"
)

// deadlineGrain is by how much more than CallTimeout a call may take.
const deadlineGrain = CallTimeout / 100

// deadlines gives calls their contexts. Those that begin at about the same time share one: a
// context with a timer for each would cost as much as a read does.
type deadlines struct {
	latest atomic.Pointer[deadline]
}

type deadline struct {
	ctx    context.Context
	cancel context.CancelFunc // is never called: the timer ends it
	begun  time.Time
}

// context returns one that ends CallTimeout from now.
func (d *deadlines) context() context.Context {
	l := d.latest.Load()
	if l == nil || time.Since(l.begun) > deadlineGrain {
		l = &deadline{begun: time.Now()}
		l.ctx, l.cancel = context.WithTimeout(context.Background(), CallTimeout+deadlineGrain)
		d.latest.Store(l)
	}
	return l.ctx
}
