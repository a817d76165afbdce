package client

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// ReadOption is an option of a read, such as its consistency level.
type ReadOption struct {
	level grid.Level
	age   *time.Duration
}

// Level sets a read's consistency level. The default is grid.Leader.
func Level(l grid.Level) ReadOption { return ReadOption{level: l} }

// Stale requests a read at level grid.Stale. It stores in *age how far out of date the result may
// be: the result includes every write that was acknowledged at least *age before the read was sent.
// *age is set before the call returns or, in a batch, by Result.Get.
func Stale(age *time.Duration) ReadOption { return ReadOption{level: grid.Stale, age: age} }

// ask sets the call's consistency level from the read options. The last option wins.
func (c *call) ask(options []ReadOption) {
	for _, o := range options {
		c.level, c.age = o.level, o.age
	}
}

// CreateBoard creates a leaderboard. It requires the server key.
func (c *Client) CreateBoard(
	ctx context.Context, r leaderboard.CreateRequest,
) (leaderboard.CreateReply, error) {
	if r.Keep != 0 && r.Keep.Abs() < time.Second {
		return leaderboard.CreateReply{}, fault.New(fault.InvalidArgument,
			"invalid Keep duration %v: use whole seconds, such as 7*24*time.Hour for a week",
			r.Keep)
	}
	return do(ctx, c, &leaderboard.Create, &r)
}

// DeleteBoard deletes a board with all its records. It requires the server key.
func (c *Client) DeleteBoard(
	ctx context.Context, r leaderboard.DeleteRequest,
) (leaderboard.DeleteReply, error) {
	return do(ctx, c, &leaderboard.Delete, &r)
}

// Submit submits a score.
func (c *Client) Submit(
	ctx context.Context, r leaderboard.SubmitRequest,
) (leaderboard.SubmitReply, error) {
	k := c.begin(&leaderboard.Submit.Op, r.Fields())
	k.body = r.Append(k.body)
	return finish(ctx, c, k, leaderboard.Submit.Decode)
}

// SubmitRecord is like Submit, but returns the record with its rank, and can set the owner's names.
// It requires the server key.
func (c *Client) SubmitRecord(
	ctx context.Context, r leaderboard.WriteRequest,
) (leaderboard.WriteReply, error) {
	return do(ctx, c, &leaderboard.SubmitRecord, &r)
}

// WriteScore writes a score with Nakama's semantics and returns the record. See
// leaderboard.WriteRequest.
func (c *Client) WriteScore(
	ctx context.Context, r leaderboard.WriteRequest,
) (leaderboard.WriteReply, error) {
	k := c.begin(&leaderboard.Write.Op, r.Fields())
	k.body = r.Append(k.body)
	return finish(ctx, c, k, leaderboard.Write.Decode)
}

// Remove removes an owner's record from a board.
func (c *Client) Remove(
	ctx context.Context, r leaderboard.RemoveRequest,
) (leaderboard.RemoveReply, error) {
	return do(ctx, c, &leaderboard.Remove, &r)
}

// Boards returns a page of all boards, sorted by name. It requires the server key.
func (c *Client) Boards(
	ctx context.Context, r leaderboard.ListRequest,
) (leaderboard.ListReply, error) {
	return do(ctx, c, &leaderboard.List, &r)
}

// BoardInfo returns a board's settings and size.
func (c *Client) BoardInfo(
	ctx context.Context, r leaderboard.InfoRequest, o ...ReadOption,
) (leaderboard.InfoReply, error) {
	return do(ctx, c, &leaderboard.Info, &r, o...)
}

// Page returns a page of records, starting at a rank or at the end of a previous page.
func (c *Client) Page(
	ctx context.Context, r leaderboard.PageRequest, o ...ReadOption,
) (leaderboard.PageReply, error) {
	k := c.begin(&leaderboard.Page.Op, r.Fields(), o...)
	k.body = r.Append(k.body)
	return finish(ctx, c, k, leaderboard.Page.Decode)
}

// Around returns the records ranked just above and below an owner's record.
func (c *Client) Around(
	ctx context.Context, r leaderboard.AroundRequest, o ...ReadOption,
) (leaderboard.PageReply, error) {
	k := c.begin(&leaderboard.Around.Op, r.Fields(), o...)
	k.body = r.Append(k.body)
	return finish(ctx, c, k, leaderboard.Around.Decode)
}

// Owners returns the records of the given owners.
func (c *Client) Owners(
	ctx context.Context, r leaderboard.OwnersRequest, o ...ReadOption,
) (leaderboard.PageReply, error) {
	k := c.begin(&leaderboard.Owners.Op, r.Fields(), o...)
	k.body = r.Append(k.body)
	return finish(ctx, c, k, leaderboard.Owners.Decode)
}
