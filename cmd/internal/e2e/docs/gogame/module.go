package gogame

import (
	"context"
	"database/sql"
	"errors"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/golang"
)

// InitModule registers the examples.
func InitModule(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	initializer runtime.Initializer) error {
	return errors.Join(
		golang.Serve(initializer, "tug", tug),
		initializer.RegisterRpc("welcome", welcome),
		initializer.RegisterLeaderboardReset(payWinners),
	)
}
