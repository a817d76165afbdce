package grid

import (
	"context"

	"github.com/thronggrid/throng/grid/core/metrics"
)

// Task is the work that a feature does on every node, outside its operations. Each function is
// optional, and must be safe for concurrent use.
type Task struct {
	// Run works until ctx ends. The origin identifies this node's connections.
	Run func(ctx context.Context, origin Origin)
	// Load replaces whatever the task remembers of the record tables. It is called before the
	// node serves clients, and again if the database has gone back in time.
	Load func(context.Context)
	// Active is called when a player logs in or opens a socket, and for each request to Nakama's
	// HTTP API, including those that staff make as the player. It must not block, and should cost
	// next to nothing while there is no work.
	Active func(user ID)
	// Await finishes the work for a player who is about to read their account, wallet or
	// notifications, so that they see its result. One request can call it several times.
	Await   func(ctx context.Context, user ID)
	Metrics func(*metrics.Registry)
}

// Tasks holds the tasks of all features.
type Tasks []Task

// Load calls Task.Load.
func (all Tasks) Load(ctx context.Context) {
	for _, t := range all {
		if t.Load != nil {
			t.Load(ctx)
		}
	}
}

// Active calls Task.Active.
func (all Tasks) Active(user ID) {
	for _, t := range all {
		if t.Active != nil {
			t.Active(user)
		}
	}
}

// Await calls Task.Await, if the caller is a player.
func (all Tasks) Await(ctx context.Context, c *Caller) {
	for _, t := range all {
		if t.Await != nil && !c.Server {
			t.Await(ctx, c.User)
		}
	}
}

// Metrics calls Task.Metrics.
func (all Tasks) Metrics(r *metrics.Registry) {
	for _, t := range all {
		if t.Metrics != nil {
			t.Metrics(r)
		}
	}
}
