// Package backend implements tasks that combine several grid operations and need backend
// permissions. API has the logic of the functions that server code calls, in any language.
//
// Client has user lookups, large atomic writes, and account export and import. It needs no script
// runtime, so a console or an importer can call it too. A Client is safe for concurrent use if its
// Calls are.
package backend

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/touch"
)

// Client calls operations with backend permissions.
type Client struct {
	Calls  grid.Calls
	Script bool // marks the calls as made by a script; see grid.Caller
	Source grid.Source
	// Touches, if set, records the objects and scores that are changed under a Source.
	Touches *touch.Recorder
}

// Do calls an operation with backend permissions.
func Do[Q grid.Request, R any](
	ctx context.Context, c Client, op grid.Operation[Q, R], q Q,
) (R, error) {
	return DoAs(ctx, c, grid.Caller{Server: true}, op, q)
}

// DoAs calls an operation with the given caller's permissions.
func DoAs[Q grid.Request, R any](
	ctx context.Context, c Client, by grid.Caller, op grid.Operation[Q, R], q Q,
) (R, error) {
	if op.Kind == gift.KindSend {
		if err := checkPayment(ctx); err != nil {
			var none R
			return none, err
		}
	}
	by.Script, by.Source = c.Script, c.Source
	r, err := call.Do(ctx, c.Calls, by, op, q)
	if op.Write && c.Touches != nil && mayHaveWritten(err) {
		t := toucher{c.Touches, touch.UnknownPeriod, touch.Write{Source: c.Source}}
		if reply, scored := any(&r).(*leaderboard.WriteReply); scored && err == nil {
			t.period = reply.End
		}
		t.request(q)
	}
	if job.ReplyDropped(err) {
		// The write succeeded and only its reply was lost. Report success, because an error could
		// abort the job in the middle of a payout.
		return r, nil
	}
	return r, err
}

func mayHaveWritten(err error) bool {
	return err == nil || fault.Of(err).Unknown || job.ReplyDropped(err)
}

// withoutTables reports whether err means that the cluster has no record tables.
func withoutTables(err error) bool { return fault.CodeOf(err) == fault.FailedPrecondition }

// wrap prefixes an error's message and keeps its code.
func wrap(prefix string, err error) error {
	e := *fault.Of(err)
	e.Message = prefix + ": " + e.Message
	return &e
}
