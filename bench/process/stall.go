package process

import (
	"context"
	"time"
)

// Stall pauses the child again and again, as swapping or a CPU limit would, and lets it run briefly
// in between. It returns when ctx ends, and leaves the child running.
func (p *Process) Stall(ctx context.Context, paused, running time.Duration) error {
	for ctx.Err() == nil {
		if err := p.Pause(); err != nil {
			return err
		}
		Pause(ctx, paused)
		if err := p.Continue(); err != nil {
			return err
		}
		Pause(ctx, running)
	}
	return nil
}
