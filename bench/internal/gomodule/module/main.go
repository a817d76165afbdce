// Command module is the benchmarks' Go module. Never load it into a production server: it lets any
// player create coins.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/heroiclabs/nakama-common/runtime"
)

type (
	ctx        = context.Context
	logger     = runtime.Logger
	nakama     = runtime.NakamaModule
	dispatcher = runtime.MatchDispatcher
)

// InitModule registers the measured functions.
func InitModule(_ ctx, _ logger, _ *sql.DB, _ nakama, i runtime.Initializer) error {
	return errors.Join(i.RegisterRpc("bench_echo_go", echo), i.RegisterRpc("bench_play_go", play),
		i.RegisterMatch("empty",
			func(ctx, logger, *sql.DB, nakama) (runtime.Match, error) { return empty{}, nil }))
}

func main() {}

func echo(_ ctx, _ logger, _ *sql.DB, _ nakama, payload string) (string, error) {
	return payload, nil
}

// play does the same as bench_play_lua, which also decodes and encodes the whole save.
func play(c ctx, _ logger, _ *sql.DB, nk nakama, payload string) (string, error) {
	var request struct {
		Board string
		Score int64
	}
	var save map[string]any
	user, _ := c.Value(runtime.RUNTIME_CTX_USER_ID).(string)
	name, _ := c.Value(runtime.RUNTIME_CTX_USERNAME).(string)
	read, err := nk.StorageRead(c,
		[]*runtime.StorageRead{{Collection: "bench", Key: "save", UserID: user}})
	if err != nil {
		return "", err
	}
	err = errors.Join(json.Unmarshal([]byte(payload), &request),
		json.Unmarshal([]byte(read[0].Value), &save))
	if err != nil {
		return "", err
	}
	save["level"] = save["level"].(float64) + 1
	value, _ := json.Marshal(save)
	_, err = nk.StorageWrite(c, []*runtime.StorageWrite{{Collection: "bench", Key: "save",
		UserID: user, Value: string(value), PermissionRead: 1, PermissionWrite: 1}})
	if err != nil {
		return "", err
	}
	wallet, _, err := nk.WalletUpdate(c, user, map[string]int64{"coins": 10}, nil, false)
	if err != nil {
		return "", err
	}
	record, err := nk.LeaderboardRecordWrite(c, request.Board, user, name, request.Score, 0, nil,
		nil)
	reply, _ := json.Marshal(map[string]any{"level": save["level"], "coins": wallet["coins"],
		"score": record.GetScore()})
	return string(reply), err
}

// empty is a match with an empty tick. Its state is the number of players.
type empty struct{}

func (empty) MatchInit(c ctx, _ logger, _ *sql.DB, _ nakama, _ map[string]any) (any, int, string) {
	rate, _ := strconv.Atoi(c.Value(runtime.RUNTIME_CTX_ENV).(map[string]string)["RATE"])
	return 0, rate, ""
}

func (empty) MatchJoinAttempt(_ ctx, _ logger, _ *sql.DB, _ nakama, _ dispatcher, _ int64, n any,
	_ runtime.Presence, _ map[string]string) (any, bool, string) {
	return n, true, ""
}

func (empty) MatchJoin(_ ctx, _ logger, _ *sql.DB, _ nakama, _ dispatcher, _ int64, n any,
	who []runtime.Presence) any {
	return n.(int) + len(who)
}

func (empty) MatchLeave(_ ctx, _ logger, _ *sql.DB, _ nakama, _ dispatcher, _ int64, n any,
	who []runtime.Presence) any {
	return n.(int) - len(who)
}

func (empty) MatchLoop(_ ctx, _ logger, _ *sql.DB, _ nakama, _ dispatcher, _ int64, n any,
	_ []runtime.MatchData) any {
	return n
}

func (empty) MatchSignal(_ ctx, _ logger, _ *sql.DB, _ nakama, _ dispatcher, _ int64, n any,
	_ string) (any, string) {
	return n, strconv.Itoa(n.(int))
}

func (empty) MatchTerminate(ctx, logger, *sql.DB, nakama, dispatcher, int64, any, int) any {
	return nil
}
