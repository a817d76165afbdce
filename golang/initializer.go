package golang

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/gorilla/mux"
	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"

	gonk "github.com/thronggrid/throng/golang/nk"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/storage"
)

// registered holds what InitModule has registered.
type registered struct {
	functions map[nk.Key]function
	matches   map[string]newMatch
	schedules map[string]string
	indexes   []index.Definition
	fleets    map[string]runtime.FleetManager

	purchaseProviders purchase.Providers

	client, console *mux.Router // the HTTP handlers; nil without any
}

func newRegistered() registered {
	return registered{functions: make(map[nk.Key]function), matches: make(map[string]newMatch),
		schedules: make(map[string]string), fleets: make(map[string]runtime.FleetManager)}
}

// initializer implements runtime.Initializer. hooks_gen.go has the methods for API calls.
type initializer struct{ *Module }

var _ runtime.Initializer = (*initializer)(nil)

// Short names for the parameters that almost every function has.
type (
	Context = context.Context
	Logger  = runtime.Logger
	Nakama  = runtime.NakamaModule
)

var errLate = errors.New("functions can be registered only while InitModule runs")

// change runs f unless InitModule has returned. A later registration would be on one node only.
func (i *initializer) change(f func(*registered) error) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.loaded.Load() {
		return errLate
	}
	return f(&i.registered)
}

// register adds the game's function fn, which run calls. It replaces one of the same name.
func (i *initializer) register(mode, name string, fn any, run func(*call) (any, error)) error {
	if reflect.ValueOf(fn).IsNil() {
		return fmt.Errorf("the function for %s %s is nil", mode, name)
	}
	return i.change(func(r *registered) error {
		r.functions[nk.Key{Mode: mode, Name: name}] = function{run, symbolOf(fn)}
		return nil
	})
}

func (i *initializer) RegisterRpc(
	id string, fn func(Context, Logger, *sql.DB, Nakama, string) (string, error),
) error {
	return i.register(nk.RPC, strings.ToLower(id), fn,
		func(c *call) (any, error) { return fn(c.ctx, c.log, c.db, c.nk, c.Payload) })
}

func (i *initializer) RegisterShutdown(fn func(Context, Logger, *sql.DB, Nakama)) error {
	return i.register(nk.Shutdown, "", fn, func(c *call) (any, error) {
		fn(c.ctx, c.log, c.db, c.nk)
		return nil, nil
	})
}

// RegisterMail makes a function send the e-mails of account recovery. Nakama does not have this
// method.
func (i *initializer) RegisterMail(
	fn func(Context, Logger, *sql.DB, Nakama, map[string]string) error,
) error {
	return i.register(nk.Mail, "", fn, func(c *call) (any, error) {
		return nil, fn(c.ctx, c.log, c.db, c.nk, c.Args[0].(map[string]string))
	})
}

// RegisterCron runs a job whenever a schedule is due, on one node of the cluster. The function
// receives the due time in Unix seconds. Nakama does not have this method.
func (i *initializer) RegisterCron(
	name, schedule string, fn func(Context, Logger, *sql.DB, Nakama, int64) error,
) error {
	if err := (job.Schedule{Name: name, Cron: schedule}).Check(); err != nil {
		return err
	}
	return cmp.Or(i.register(job.Scheduled, name, fn, func(c *call) (any, error) {
		return nil, fn(c.ctx, c.log, c.db, c.nk, c.Args[0].(*callback.Due).At)
	}), i.change(func(r *registered) error {
		r.schedules[name] = schedule
		return nil
	}))
}

func (i *initializer) RegisterLeaderboardReset(
	fn func(Context, Logger, *sql.DB, Nakama, *api.Leaderboard, int64) error,
) error {
	return i.register(job.BoardReset, "", fn, func(c *call) (any, error) {
		due := c.Args[0].(*callback.Due)
		return nil, fn(c.ctx, c.log, c.db, c.nk, gonk.Leaderboard(due.Board), due.At)
	})
}

type tournamentFunc = func(Context, Logger, *sql.DB, Nakama, *api.Tournament, int64, int64) error

func (i *initializer) RegisterTournamentEnd(fn tournamentFunc) error {
	return i.registerTournament(job.TournamentEnd, fn)
}

func (i *initializer) RegisterTournamentReset(fn tournamentFunc) error {
	return i.registerTournament(job.TournamentReset, fn)
}

func (i *initializer) registerTournament(mode string, fn tournamentFunc) error {
	return i.register(mode, "", fn, func(c *call) (any, error) {
		t := c.Args[0].(*callback.Due).Tournament
		return nil, fn(c.ctx, c.log, c.db, c.nk, gonk.Tournament(t), t.Round.Closes, t.Round.Reset)
	})
}

// RegisterStorageIndex ignores the sortable fields, because every field is sortable.
func (i *initializer) RegisterStorageIndex(
	name, collection, key string, fields, _ []string, entries int, only bool,
) error {
	return i.change(func(r *registered) error {
		all := append(r.indexes, index.Definition{Name: name, Collection: collection, Key: key,
			Fields: slices.Clone(fields), Entries: entries, Only: only})
		if err := index.Check(all...); err != nil {
			return err
		}
		r.indexes = all
		return nil
	})
}

func (i *initializer) RegisterStorageIndexFilter(
	name string, fn func(Context, Logger, *sql.DB, Nakama, *runtime.StorageWrite) bool,
) error {
	return i.register(nk.IndexFilter, name, fn, func(c *call) (any, error) {
		o := c.Args[0].(*storage.Object)
		return fn(c.ctx, c.log, c.db, c.nk, &runtime.StorageWrite{Collection: o.Collection,
			Key: o.Key, UserID: o.Owner.String(), Value: o.Value, Version: o.Version,
			PermissionRead: o.Read.Number(), PermissionWrite: o.Write.Number()}), nil
	})
}
