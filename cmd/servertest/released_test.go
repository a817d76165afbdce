package servertest_test

import (
	"context"
	"database/sql"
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

// This file uses everything that release 94fec2e8 offers to Go modules beyond nakama-common. Only add to it.

type (
	initModule = func(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, runtime.Initializer) error

	movable interface {
		MatchSave(any) ([]byte, error)
		MatchRestore(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, []byte,
			[]runtime.Presence) (any, error)
	}
	checkpointed interface{ MatchCheckpointInterval() time.Duration }

	initializer interface {
		RegisterCron(name, schedule string,
			fn func(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, int64) error) error
		RegisterMail(
			func(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, map[string]string) error) error
	}
	granter interface {
		PurchaseGrant(context.Context, *api.ValidatedPurchase, map[string]int64, []*runtime.StorageWrite) (bool, error)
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
)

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
		t.Error("nk has lost a released method")
	}
}
