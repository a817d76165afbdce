package gogame

import (
	"context"
	"database/sql"
	"encoding/json"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"
)

// InitModule registers this with initializer.RegisterRpc("welcome", welcome).
func welcome(ctx context.Context, _ runtime.Logger, _ *sql.DB, nk runtime.NakamaModule,
	_ string) (string, error) {
	user, _ := ctx.Value(runtime.RUNTIME_CTX_USER_ID).(string)
	if user == "" {
		return "", runtime.NewError("Only players can call this.", 7)
	}
	wallet, _, err := nk.WalletUpdate(ctx, user, map[string]int64{"visits": 1}, nil, false)
	if err != nil {
		return "", err
	}
	reply, err := json.Marshal(wallet)
	return string(reply), err
}

// InitModule registers this with initializer.RegisterLeaderboardReset(payWinners).
func payWinners(ctx context.Context, _ runtime.Logger, _ *sql.DB, nk runtime.NakamaModule,
	board *api.Leaderboard, reset int64) error {
	records, _, _, _, err := nk.LeaderboardRecordsList(ctx, board.Id, nil, 3, "", reset)
	if err != nil {
		return err
	}
	for i, record := range records {
		prize := map[string]int64{"coins": int64(300 - 100*i)}
		if _, _, err := nk.WalletUpdate(ctx, record.OwnerId, prize, nil, true); err != nil {
			return err
		}
	}
	return nil
}
