// Command modules is the game's server code.
package main

import (
	"context"
	"database/sql"
	"errors"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/golang"
)

// InitModule runs once on each node, when the node starts.
func InitModule(ctx context.Context, _ runtime.Logger, _ *sql.DB, nk runtime.NakamaModule,
	initializer runtime.Initializer) error {
	return errors.Join(
		// Only server code can write to this leaderboard. It keeps the best scores, and shows
		// ranks.
		nk.LeaderboardCreate(ctx, leaderboard, true, "desc", "best", "", nil, true),
		initializer.RegisterRpc("greet", greet),
		initializer.RegisterBeforeUpdateAccount(checkDisplayName),
		golang.Serve(initializer, "race", race),
	)
}

// main lets "go build" and "go vet" accept the package. "throng build" replaces it.
func main() {}
