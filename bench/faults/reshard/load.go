package reshard

import (
	"context"
	"fmt"

	"github.com/thronggrid/throng/bench/agedgame"
	"github.com/thronggrid/throng/bench/internal/steady"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const (
	gameLoad   = "game"   // scores in many slots, logins and matches
	boardsLoad = "boards" // scores on one leaderboard for each shard
)

// Loads returns the values of Options.Load.
func Loads() []string { return []string{gameLoad, boardsLoad} }

// The size of the game.
const (
	// gameBoards is high enough that nearly every batch of 64 moving slots has writers.
	gameBoards     = 512
	writesPerLogin = 10
	// writesPerMatch is the write rate for which one match of each kind runs.
	writesPerMatch = 100
	// matchesMax limits the matches of each kind, so that their players fit the open file limit.
	matchesMax = 50
	// loginRetries lets a login outlast the death of its node.
	loginRetries = 100
)

func (b *bench) startLoad(ctx context.Context) (err error) {
	switch {
	case b.options.Load == gameLoad:
		return b.startGame(ctx)
	case b.aged != nil:
		b.load, err = steady.StartOn(ctx, b.Runner, agedgame.Boards(), b.options.Rate)
	default:
		b.load, err = steady.Start(ctx, b.Runner, shards, b.options.Rate)
	}
	return err
}

func (b *bench) startGame(ctx context.Context) error {
	var boards []string
	for i := range gameBoards {
		boards = append(boards, fmt.Sprint("played-", i))
	}
	err := b.Server.CreateBoardsWith(ctx, leaderboard.Incr, boards...)
	if err != nil {
		return err
	}
	if b.aged != nil {
		boards = append(boards, agedgame.Boards()...)
	}
	if b.options.Kill {
		b.Players.Retries = loginRetries
	}
	rate := b.options.Rate
	b.load, err = steady.StartSpread(ctx, b.Runner, boards, rate)
	if err != nil {
		return err
	}
	b.load.AddLogins(ctx, rate/writesPerLogin)
	matches := max(1, int(rate/writesPerMatch))
	return b.load.AddMatches(ctx, min(matches, matchesMax))
}
