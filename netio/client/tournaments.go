package client

import (
	"context"

	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/tournament"
)

// Tournaments lists tournaments. They are made, deleted and read as other boards are: by
// CreateBoard, DeleteBoard and Page.
func (c *Client) Tournaments(
	ctx context.Context, r tournament.ListRequest,
) (tournament.Page, error) {
	return do(ctx, c, &tournament.List, &r)
}

// Tournament says how a tournament stands.
func (c *Client) Tournament(
	ctx context.Context, r tournament.GetRequest,
) (tournament.Tournament, error) {
	return do(ctx, c, &tournament.Get, &r)
}

// JoinTournament takes a place in a round of a tournament.
func (c *Client) JoinTournament(
	ctx context.Context, r leaderboard.JoinRequest,
) (leaderboard.JoinReply, error) {
	return do(ctx, c, &leaderboard.Join, &r)
}

// WriteTournament writes a score to a tournament, and returns the record.
func (c *Client) WriteTournament(
	ctx context.Context, r leaderboard.WriteRequest,
) (leaderboard.WriteReply, error) {
	return do(ctx, c, &leaderboard.Attempt, &r)
}

// AddAttempts allows an owner more scores in a round of a tournament. Only a server may.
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
