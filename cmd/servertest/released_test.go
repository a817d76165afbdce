package servertest_test

import (
	"context"
	"database/sql"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/cmd/server"
	"github.com/thronggrid/throng/cmd/servertest"
	"github.com/thronggrid/throng/golang"
	"github.com/thronggrid/throng/golang/nk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/client"
)

// This file uses everything that release 0.7.0 offers to Go modules beyond nakama-common.

type (
	initModule = func(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, runtime.Initializer) error

	movable interface {
		MatchSave(any) ([]byte, error)
		MatchRestore(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, []byte,
			[]runtime.Presence) (any, error)
	}
	checkpointed interface{ MatchCheckpointInterval() time.Duration }

	awayMatch interface {
		MatchAway(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, runtime.MatchDispatcher,
			int64, any, []runtime.Presence) any
	}
	backMatch interface {
		MatchBack(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, runtime.MatchDispatcher,
			int64, any, []runtime.Presence) any
	}
	share interface {
		All(name string, value any)
		To(userIDs []string, name string, value any)
	}
	sharingMatch     interface{ MatchShare(any, golang.Share) }
	roundingMatch    interface{ MatchShareDecimals() int }
	resultDispatcher interface{ MatchResult(string) error }

	shareRateMatch interface{ MatchShareRate() int }
	sizedMatch     interface{ MatchMaxPlayers() int }
	offeredMatch   interface{ MatchOffered() bool }
	lockDispatcher interface{ MatchLock(bool) error }
	seater         interface {
		MatchPlay(context.Context, string, []string, string, map[string]any) (string, error)
	}
	codeSeater interface {
		MatchPlayExisting(context.Context, string, []string, string) (string, error)
		MatchPlayNewCode(context.Context, string, []string, map[string]any) (string, string, error)
	}

	state struct{}
	match = golang.Match[state]

	matchMethods interface {
		Players() []*golang.Player
		Player(id string) *golang.Player
		Code() string
		Elapsed() time.Duration
		Send(name string, data any)
		SendTo(name string, data any, to ...*golang.Player)
		Answer(result any)
		After(delay time.Duration, timer string, data any)
		Cancel(timer string)
		Lock(locked bool)
		Kick(*golang.Player)
		SetLabel(label any)
		End(result any)
	}

	initializer interface {
		RegisterCron(name, schedule string,
			fn func(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, int64) error) error
		RegisterMail(
			func(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, map[string]string) error) error
	}
	granter interface {
		PurchaseGrant(context.Context, *api.ValidatedPurchase, map[string]int64, []*runtime.StorageWrite) (bool, error)
	}
	merger interface {
		AccountMetadataMerge(context.Context, string, map[string]any) (bool, error)
	}
	striper interface {
		LeaderboardCreateStriped(ctx context.Context, id string, authoritative bool,
			sortOrder, operator, resetSchedule string, metadata map[string]any, enableRanks bool, stripes int) error
		TournamentCreateStriped(ctx context.Context, id string, authoritative bool,
			sortOrder, operator, resetSchedule string, metadata map[string]any, title, description string,
			category, startTime, endTime, duration, maxSize, maxNumScore int,
			joinRequired, enableRanks bool, stripes int) error
	}
)

var (
	_ func(initModule)                                            = server.Main
	_ func(testing.TB, initModule, ...string) *servertest.Server  = servertest.Start
	_ func(*servertest.Server, testing.TB, string) *client.Client = (*servertest.Server).Player

	_ = servertest.Server{Addr: "", AdminAddr: "", Dir: "", Nakama: runtime.NakamaModule(nil)}

	_ golang.InitModule   = initModule(nil)
	_ golang.Movable      = movable(nil)
	_ movable             = golang.Movable(nil)
	_ golang.Checkpointed = checkpointed(nil)
	_ checkpointed        = golang.Checkpointed(nil)
	_ error               = nk.Error{Fault: new(fault.Error)}

	_ golang.AwayMatch        = awayMatch(nil)
	_ awayMatch               = golang.AwayMatch(nil)
	_ golang.BackMatch        = backMatch(nil)
	_ backMatch               = golang.BackMatch(nil)
	_ golang.Share            = share(nil)
	_ share                   = golang.Share(nil)
	_ golang.SharingMatch     = sharingMatch(nil)
	_ sharingMatch            = golang.SharingMatch(nil)
	_ golang.RoundingMatch    = roundingMatch(nil)
	_ roundingMatch           = golang.RoundingMatch(nil)
	_ golang.ResultDispatcher = resultDispatcher(nil)
	_ resultDispatcher        = golang.ResultDispatcher(nil)

	_ golang.ShareRateMatch = shareRateMatch(nil)
	_ shareRateMatch        = golang.ShareRateMatch(nil)
	_ golang.SizedMatch     = sizedMatch(nil)
	_ sizedMatch            = golang.SizedMatch(nil)
	_ golang.OfferedMatch   = offeredMatch(nil)
	_ offeredMatch          = golang.OfferedMatch(nil)
	_ golang.LockDispatcher = lockDispatcher(nil)
	_ lockDispatcher        = golang.LockDispatcher(nil)
	_ golang.Seater         = seater(nil)
	_ seater                = golang.Seater(nil)
	_ golang.CodeSeater     = codeSeater(nil)
	_ codeSeater            = golang.CodeSeater(nil)

	_ func(runtime.MatchData) (golang.Message, error)                       = golang.ReadMessage
	_ func(runtime.MatchDispatcher, string, any, ...runtime.Presence) error = golang.SendMessage
	_ func(runtime.MatchDispatcher, []runtime.Presence, string, any) error  = golang.SendMessageTo
	_ func(runtime.MatchDispatcher, runtime.Presence, string, error) error  = golang.RejectMessage

	_                                 = golang.Message{Name: "", Error: ""}
	_ func(golang.Message, any) error = golang.Message.Decode
	_ func(golang.Message) []byte     = golang.Message.JSON

	_ func(runtime.Initializer, string, golang.Definition[state]) error = golang.Serve[state]
	_ func(runtime.Initializer, string, golang.Definition[state]) error = golang.DefineMatch[state]
	_ matchMethods                                                      = new(match)
)

// The aliases must name exactly these types.
var (
	_ *golang.Context = new(context.Context)
	_ *golang.Logger  = new(runtime.Logger)
	_ *golang.Nakama  = new(runtime.NakamaModule)
)

var _ = golang.Player{ID: "", Name: "", Away: false}

var _ = match{
	ID:      "",
	State:   new(state),
	Context: context.Context(nil),
	Log:     runtime.Logger(nil),
	DB:      new(sql.DB),
	Nakama:  runtime.NakamaModule(nil),
	Rand:    new(rand.Rand),
}

var _ = golang.Definition[state]{
	State:         func(map[string]any) *state { return nil },
	Restore:       func(*match) {},
	Accept:        func(*match, *golang.Player, map[string]string) error { return nil },
	Join:          func(*match, *golang.Player, map[string]string) error { return nil },
	Leave:         func(*match, *golang.Player) {},
	Away:          func(*match, *golang.Player) {},
	Back:          func(*match, *golang.Player) {},
	Ended:         func(*match, string) error { return nil },
	Messages:      map[string]func(*match, *golang.Player, golang.Message) error{},
	Timers:        map[string]func(*match, golang.Message){},
	Tick:          func(*match, float64) {},
	Signal:        func(*match, string) string { return "" },
	Share:         func(*state) map[string]any { return nil },
	ShareWith:     func(*state, *golang.Player) map[string]any { return nil },
	MaxPlayers:    int(0),
	TickRate:      int(0),
	ShareRate:     int(0),
	ShareDecimals: new(int),
	Durable:       false,
	Checkpoint:    time.Second,
}

// Modules reach Throng's own methods by type assertions, so a changed signature would not stop them from compiling.
func TestReleasedExtensions(t *testing.T) {
	s := servertest.Start(t,
		func(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule, i runtime.Initializer) error {
			if _, ok := i.(initializer); !ok {
				t.Error("the initializer has lost a released method")
			}
			return nil
		})
	if _, ok := s.Nakama.(granter); !ok {
		t.Error("nk has lost PurchaseGrant")
	}
	if _, ok := s.Nakama.(merger); !ok {
		t.Error("nk has lost AccountMetadataMerge")
	}
	if _, ok := s.Nakama.(seater); !ok {
		t.Error("nk has lost MatchPlay")
	}
	if _, ok := s.Nakama.(codeSeater); !ok {
		t.Error("nk has lost MatchPlayExisting or MatchPlayNewCode")
	}
	if _, ok := s.Nakama.(striper); !ok {
		t.Error("nk has lost LeaderboardCreateStriped or TournamentCreateStriped")
	}
}
