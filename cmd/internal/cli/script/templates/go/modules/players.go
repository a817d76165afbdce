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

// scores is a method that Throng adds to nk. Of two equal scores, the earlier ranks first.
type scores interface {
	LeaderboardRecordSubmit(ctx context.Context, id, owner, username string, score, subscore int64,
		metadata map[string]any, operator *int) (*api.LeaderboardRecord, error)
}

// reward gives a race's winner a trophy.
func reward(ctx context.Context, nk runtime.NakamaModule, winner string) error {
	wallet, _, err := nk.WalletUpdate(ctx, winner, map[string]int64{"trophies": 1}, nil, true)
	if err != nil {
		return err
	}
	account, err := nk.AccountGetId(ctx, winner)
	if err != nil {
		return err
	}
	name := cmp.Or(account.User.DisplayName, account.User.Username)
	wins := wallet["trophies"]
	_, err = nk.(scores).LeaderboardRecordSubmit(ctx, leaderboard, winner, name, wins, 0, nil, nil)
	return err
}
