package client

import (
	"context"

	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/tournament"
)

// Tournaments lists tournaments. A tournament is a board: use CreateBoard, DeleteBoard and Page to
// manage and read it.
func (c *Client) Tournaments(
	ctx context.Context, r tournament.ListRequest,
) (tournament.Page, error) {
	return do(ctx, c, &tournament.List, &r)
}

// Tournament returns a tournament's current state.
func (c *Client) Tournament(
	ctx context.Context, r tournament.GetRequest,
) (tournament.Tournament, error) {
	return do(ctx, c, &tournament.Get, &r)
}

// JoinTournament joins a tournament round.
func (c *Client) JoinTournament(
	ctx context.Context, r leaderboard.JoinRequest,
) (leaderboard.JoinReply, error) {
	return do(ctx, c, &leaderboard.Join, &r)
}

// SubmitTournament submits a score to a tournament by the rules of Submit, and returns the record.
func (c *Client) SubmitTournament(
	ctx context.Context, r leaderboard.WriteRequest,
) (leaderboard.WriteReply, error) {
	return do(ctx, c, &leaderboard.SubmitAttempt, &r)
}

// WriteTournament writes a score to a tournament with Nakama's semantics, and returns the record.
func (c *Client) WriteTournament(
	ctx context.Context, r leaderboard.WriteRequest,
) (leaderboard.WriteReply, error) {
	return do(ctx, c, &leaderboard.Attempt, &r)
}

// AddAttempts grants an owner extra score attempts in a tournament round. It requires the server
// key.
func (c *Client) AddAttempts(
	ctx context.Context, r leaderboard.AttemptsRequest,
) (leaderboard.AttemptsReply, error) {
	return do(ctx, c, &leaderboard.AddAttempts, &r)
}

// LeaveTournament removes an owner's record from a round of a tournament.
func (c *Client) LeaveTournament(
	ctx context.Context, r leaderboard.RemoveRequest,
) (leaderboard.RemoveReply, error) {
	return do(ctx, c, &leaderboard.Withdraw, &r)
}
