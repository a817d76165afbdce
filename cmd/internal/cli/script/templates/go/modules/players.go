package main

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"
)

const leaderboard = "wins"

const invalidArgument, unauthenticated = 3, 16 // error codes

// load decodes a stored object into value, if there is one. It returns the version for the next
// write, which then fails if another call was faster.
func load(ctx context.Context, nk runtime.NakamaModule, id *runtime.StorageRead,
	value any) (version string, err error) {
	stored, err := nk.StorageRead(ctx, []*runtime.StorageRead{id})
	if err != nil || len(stored) == 0 {
		return "*", err
	}
	return stored[0].Version, json.Unmarshal([]byte(stored[0].Value), value)
}

// greet is an RPC, a function that clients call by name. It counts each player's visits.
func greet(ctx context.Context, _ runtime.Logger, _ *sql.DB, nk runtime.NakamaModule,
	_ string) (string, error) {
	user, _ := ctx.Value(runtime.RUNTIME_CTX_USER_ID).(string)
	if user == "" {
		return "", runtime.NewError("Only players can call this.", unauthenticated)
	}
	var visits struct{ Count int }
	version, err := load(ctx, nk, &runtime.StorageRead{Collection: "stats", Key: "visits",
		UserID: user}, &visits)
	if err != nil {
		return "", err
	}
	// PermissionWrite is 0, so clients cannot change the object.
	_, err = nk.StorageWrite(ctx, []*runtime.StorageWrite{{Collection: "stats", Key: "visits",
		UserID: user, Value: fmt.Sprintf(`{"count":%d}`, visits.Count+1), Version: version}})
	if err != nil {
		return "", err
	}
	reply, err := json.Marshal(map[string]any{"visits": visits.Count + 1,
		"message": fmt.Sprintf("Hello, %s.", ctx.Value(runtime.RUNTIME_CTX_USERNAME))})
	return string(reply), err
}

// checkDisplayName is a before hook, which can change or reject a client's request.
func checkDisplayName(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	in *api.UpdateAccountRequest) (*api.UpdateAccountRequest, error) {
	if strings.Contains(strings.ToLower(in.GetDisplayName().GetValue()), "admin") {
		return nil, runtime.NewError("That name is reserved.", invalidArgument)
	}
	return in, nil
}

// reward gives a race's winner a trophy, and returns the winner. A match repeats its last ticks
// after a crash, so the trophy is written together with a receipt, and only the first winner
// counts.
func reward(ctx context.Context, nk runtime.NakamaModule, match, user string) (string, error) {
	receipt := struct{ Winner string }{user}
	version, err := load(ctx, nk, &runtime.StorageRead{Collection: "races", Key: match}, &receipt)
	if err == nil && version == "*" { // A write with "*" fails if the object exists.
		_, _, err = nk.MultiUpdate(ctx, nil, []*runtime.StorageWrite{{Collection: "races",
			Key: match, Value: fmt.Sprintf(`{"winner":%q}`, user), Version: version}}, nil,
			[]*runtime.WalletUpdate{{UserID: user, Changeset: map[string]int64{"trophies": 1}}},
			true)
	}
	if err != nil {
		return "", err
	}
	account, err := nk.AccountGetId(ctx, receipt.Winner)
	if err != nil {
		return "", err
	}
	var wallet struct{ Trophies int64 }
	if err := json.Unmarshal([]byte(account.Wallet), &wallet); err != nil {
		return "", err
	}
	_, err = nk.LeaderboardRecordWrite(ctx, leaderboard, receipt.Winner,
		cmp.Or(account.User.DisplayName, account.User.Username), wallet.Trophies, 0, nil, nil)
	return receipt.Winner, err
}
