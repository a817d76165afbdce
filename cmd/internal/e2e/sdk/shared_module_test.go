package sdk_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"time"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/golang"
)

type (
	ctxT      = context.Context
	logT      = runtime.Logger
	nkT       = runtime.NakamaModule
	dispatchT = runtime.MatchDispatcher
)

type part struct {
	To    []string
	Name  string
	Value json.RawMessage
}

// mirror shares the parts of its latest signal, like the modules in testdata/shared.
type mirror struct{}

func initMirror(_ ctxT, _ logT, _ *sql.DB, _ nkT, i runtime.Initializer) error {
	return errors.Join(
		i.RegisterMatch("go", func(ctxT, logT, *sql.DB, nkT) (runtime.Match, error) { return mirror{}, nil }),
		i.RegisterMatch("doubler", func(ctxT, logT, *sql.DB, nkT) (runtime.Match, error) { return doubler{}, nil }),
		i.RegisterRpc("seat", seatCaller))
}

func (mirror) MatchShare(s any, share golang.Share) {
	for _, p := range s.([]part) {
		share.To(p.To, p.Name, p.Value)
	}
}

func (mirror) MatchShareDecimals() int                { return 3 }
func (mirror) MatchCheckpointInterval() time.Duration { return time.Second }
func (mirror) MatchSave(s any) ([]byte, error)        { return json.Marshal(s) }

func (mirror) MatchRestore(_ ctxT, _ logT, _ *sql.DB, _ nkT, saved []byte, _ []runtime.Presence) (any, error) {
	var parts []part
	err := json.Unmarshal(saved, &parts)
	return parts, err
}

func (m mirror) MatchSignal(c ctxT, _ logT, _ *sql.DB, _ nkT, _ dispatchT, _ int64, _ any, data string) (any, string) {
	parts, _ := m.MatchRestore(c, nil, nil, nil, []byte(data), nil)
	return parts, ""
}

func (mirror) MatchInit(ctxT, logT, *sql.DB, nkT, map[string]any) (any, int, string) {
	return []part{}, 20, ""
}

func (mirror) MatchJoinAttempt(_ ctxT, _ logT, _ *sql.DB, _ nkT, _ dispatchT, _ int64, s any, _ runtime.Presence,
	_ map[string]string) (any, bool, string) {
	return s, true, ""
}

func (mirror) MatchJoin(_ ctxT, _ logT, _ *sql.DB, _ nkT, _ dispatchT, _ int64, s any, _ []runtime.Presence) any {
	return s
}

func (mirror) MatchLeave(_ ctxT, _ logT, _ *sql.DB, _ nkT, _ dispatchT, _ int64, s any, _ []runtime.Presence) any {
	return s
}

func (mirror) MatchLoop(_ ctxT, _ logT, _ *sql.DB, _ nkT, _ dispatchT, _ int64, s any, _ []runtime.MatchData) any {
	return s
}

func (mirror) MatchTerminate(_ ctxT, _ logT, _ *sql.DB, _ nkT, _ dispatchT, _ int64, s any, _ int) any {
	return s
}
