package chatter

import (
	"context"
	"fmt"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/runner"
)

// RunJSON measures one room whose members use Nakama's JSON protocol, first with 4 messages in
// flight and then with 64. It uses only the options Members and Timing.
func (o *Options) RunJSON(ctx context.Context, r *runner.Runner) error {
	if err := r.Start(ctx); err != nil {
		return err
	}
	r.Logf("logging %d players in", o.Members)
	tokens, err := r.Players.Logins(ctx, "chat-user", o.Members)
	if err != nil {
		return err
	}
	for _, c := range []struct {
		senders, depth int
		millionsMin    float64
	}{{4, 1, 0.25}, {8, 8, 1.1}} {
		flight := c.senders * c.depth
		name := fmt.Sprintf("%d in flight", flight)
		r.Logf("%s: %d of %d members send for %g s", name, c.senders, o.Members, o.Seconds)
		room := &player.Room{Name: fmt.Sprint("room-", flight), Tokens: tokens, Senders: c.senders}
		a, err := load.Listen(ctx, r.Server.Addr, o.Members-c.senders, room.Listener)
		if err != nil {
			return err
		}
		m, err := r.Measure(ctx, o.Timing, load.Plan{Conns: c.senders, Depth: c.depth,
			Sliding: true, Seed: 1, Dialect: room.Talk(), Source: load.Talk, Audience: a})
		if a.Close(); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		r.Metric(name+", deliveries", m.PerSecond(), "1/s")
		r.Metric(name+", server CPU", m.CPU, "µs/op")
		load.ReportLatency(r.Report, name+", messages", m.Latency)
		r.AtLeast(fmt.Sprintf("T20 at %d", flight), m.PerSecond()/1e6, c.millionsMin,
			"million deliveries/s")
		r.Logf("%s: %.0f deliveries/s, %.2f µs CPU", name, m.PerSecond(), m.CPU)
	}
	r.Check("every member heard every message, once and in order", true,
		"the first missing, duplicated or reordered message would have ended the run")
	return nil
}
