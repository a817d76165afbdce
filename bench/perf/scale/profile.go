package scale

import (
	"context"
	"math"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/runner"
)

// Profile lets the whole population play for o.Seconds, and returns the first node's CPU profile
// in pprof's format. It adds the checks of what the players saw to r.
func (o *Options) Profile(ctx context.Context, r *runner.Runner) ([]byte, error) {
	b, err := o.start(ctx, r)
	if err != nil {
		return nil, err
	}
	if _, err := b.fill(ctx, "join", b.Sessions); err != nil {
		return nil, err
	}
	recorded := make(chan []byte, 1)
	b.Go(func() {
		profile, err := b.Server.ProfileCPU(ctx, int(math.Ceil(b.Seconds)))
		b.Fail(err)
		recorded <- profile
	})
	if _, err := b.play(ctx, b.Sessions, load.Seconds(b.Seconds)); err != nil {
		return nil, err
	}
	return <-recorded, b.checkPlay(ctx)
}
