// Command arena is the module of the cluster tests. They add a file that declares the constant
// build.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/heroiclabs/nakama-common/runtime"
)

type (
	ctx        = context.Context
	logger     = runtime.Logger
	nakama     = runtime.NakamaModule
	dispatcher = runtime.MatchDispatcher
)

func main() { panic("the module's own main must not run") }

const unused = "SELECT id FROM " + "users WHERE username = $1"

func InitModule(_ ctx, _ logger, _ *sql.DB, _ nakama, i runtime.Initializer) error {
	match := func(m runtime.Match) func(ctx, logger, *sql.DB, nakama) (runtime.Match, error) {
		return func(ctx, logger, *sql.DB, nakama) (runtime.Match, error) { return m, nil }
	}
	f := new(fleet)
	return errors.Join(i.RegisterMatch("pinned", match(counter{})),
		i.RegisterMatch("saved", match(saved{})),
		i.RegisterMatch("new in "+build, match(saved{})), i.RegisterRpc("pay", pay),
		i.RegisterFleetManager(f), i.RegisterRpc("allocate", f.allocate),
		i.RegisterHttp("/ready", f.ready))
}

func pay(c ctx, _ logger, _ *sql.DB, nk nakama, _ string) (string, error) {
	wallet, _, err := nk.WalletUpdate(c, c.Value(runtime.RUNTIME_CTX_USER_ID).(string),
		map[string]int64{"coins": 1}, nil, false)
	return fmt.Sprint(wallet["coins"]), err
}

type state struct {
	count   int
	players []runtime.Presence
}

// counter adds one for each signal, and tells its players the grace time when it is terminated.
type counter struct{}

func (counter) MatchInit(ctx, logger, *sql.DB, nakama, map[string]any) (any, int, string) {
	return new(state), 10, ""
}

func (counter) MatchJoinAttempt(_ ctx, _ logger, _ *sql.DB, _ nakama, _ dispatcher, _ int64, s any,
	_ runtime.Presence, _ map[string]string) (any, bool, string) {
	return s, true, ""
}

func (counter) MatchJoin(_ ctx, _ logger, _ *sql.DB, _ nakama, _ dispatcher, _ int64, s any,
	who []runtime.Presence) any {
	s.(*state).players = append(s.(*state).players, who...)
	return s
}

func (counter) MatchLeave(_ ctx, _ logger, _ *sql.DB, _ nakama, _ dispatcher, _ int64,
	s any, _ []runtime.Presence) any {
	return s
}

func (counter) MatchLoop(_ ctx, _ logger, _ *sql.DB, _ nakama, _ dispatcher, _ int64,
	s any, _ []runtime.MatchData) any {
	return s
}

func (counter) MatchSignal(_ ctx, _ logger, _ *sql.DB, _ nakama, d dispatcher, _ int64, current any,
	_ string) (any, string) {
	s := current.(*state)
	s.count++
	reply := fmt.Sprint(build, " ", s.count)
	_ = d.BroadcastMessage(1, []byte(reply), s.players, nil, true)
	return s, reply
}

func (counter) MatchTerminate(_ ctx, _ logger, _ *sql.DB, _ nakama, d dispatcher, _ int64,
	s any, grace int) any {
	_ = d.BroadcastMessage(2, []byte(fmt.Sprint("grace ", grace)), nil, nil, true)
	return s
}

type saved struct{ counter }

func (saved) MatchSave(s any) ([]byte, error) { return []byte(strconv.Itoa(s.(*state).count)), nil }

func (saved) MatchRestore(_ ctx, _ logger, _ *sql.DB, _ nakama,
	data []byte, who []runtime.Presence) (any, error) {
	count, err := strconv.Atoi(string(data))
	return &state{count, who}, err
}

// fleet is a fleet manager whose provider answers through an HTTP request.
type fleet struct {
	runtime.FleetManagerInitializer
	callbacks runtime.FmCallbackHandler
}

func (f *fleet) Init(_ nakama, callbacks runtime.FmCallbackHandler) error {
	f.callbacks = callbacks
	return nil
}

func (f *fleet) allocate(c ctx, _ logger, _ *sql.DB, nk nakama, _ string) (string, error) {
	id := f.callbacks.GenerateCallbackId()
	f.callbacks.SetCallback(id, func(_ runtime.FmCreateStatus, server *runtime.InstanceInfo,
		_ []*runtime.SessionInfo, _ map[string]any, _ error) {
		_, _, _ = nk.WalletUpdate(c, c.Value(runtime.RUNTIME_CTX_USER_ID).(string),
			map[string]int64{server.ConnectionInfo.IpAddress: 1}, nil, false)
	})
	return id, nil
}

func (f *fleet) ready(_ http.ResponseWriter, r *http.Request) {
	f.callbacks.InvokeCallback(r.FormValue("id"), runtime.CreateSuccess,
		&runtime.InstanceInfo{ConnectionInfo: &runtime.ConnectionInfo{IpAddress: "192.0.2.1"}}, nil,
		nil, nil)
}
