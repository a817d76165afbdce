// Package play_test tests game features in combination, using in-memory shards instead of a server.
package play_test

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

var backend = grid.Caller{Server: true}

type world struct {
	*testing.T
	shards   *slottest.Shards
	calls    *call.Client
	accounts account.Client
	conns    uint64
}

// inWorld runs a test in simulated time, which starts on 1 January 2000.
func inWorld(t *testing.T, test func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, shards: slottest.New()}
		w.shards.SetTime(time.Now().UnixMicro())
		w.shards.CheckAccounts = true
		w.calls = w.shards.Client()
		w.accounts.Calls = w.calls
		test(w)
	})
}

func (w *world) check(err error) {
	if w.Helper(); err != nil {
		w.Fatal(err)
	}
}

func (w *world) want(what string, got, want any) {
	if w.Helper(); fmt.Sprint(got) != fmt.Sprint(want) {
		w.Errorf("%s: %v, want %v", what, got, want)
	}
}

func must[Q grid.Request, R any](w *world, c grid.Caller, op grid.Operation[Q, R], q Q) R {
	w.Helper()
	r, err := call.Do(w.Context(), w.calls, c, op, q)
	w.check(err)
	return r
}

func try[Q grid.Request, R any](w *world, c grid.Caller, op grid.Operation[Q, R], q Q) fault.Code {
	_, err := call.Do(w.Context(), w.calls, c, op, q)
	return fault.CodeOf(err)
}

// reload takes a snapshot of every slot and restores the slot from it.
func (w *world) reload() { w.check(w.shards.Freeze()()) }

func (w *world) connect(name string) grid.Caller { return w.connectAt(name, 1, session.Secret{}) }

func (w *world) connectAt(name string, node uint32, secret session.Secret) grid.Caller {
	x, _, err := w.accounts.Login(w.Context(),
		account.Registration{Provider: "custom", ID: "player-" + name, Name: name}, true)
	w.check(err)
	w.conns++
	open := session.OpenRequest{User: x.User, Origin: grid.OriginOf(node, 1), Conn: w.conns, Secret: secret}
	in := pack.NewCursor(w.shards.Command(w, grid.SlotOf(x.User[:]), session.KindOpen, &open))
	r, err := session.DecodeOpenReply(&in)
	w.check(err)
	return grid.Caller{User: x.User, Names: x.Names,
		Session: r.Session, Origin: open.Origin, Conn: open.Conn}
}

// startMatcher starts the matchmaker. It returns a map that collects the usernames on the tickets which the matchmaker
// proposes to match.
func (w *world) startMatcher() map[string]bool {
	seen := map[string]bool{}
	override := func(_ context.Context, tickets []matchmaker.Entrant, groups [][]int) [][]int {
		for _, e := range tickets {
			seen[e.Members[0].Username] = true
		}
		return groups
	}
	w.Cleanup(matchmaker.Start(matchmaker.Options{Calls: w.calls, Clock: clock.Real(),
		Log: slog.New(slog.DiscardHandler), Leads: func() bool { return true },
		Hooks: func() matchmaker.Hooks { return matchmaker.Hooks{Override: override} }}).Close)
	return seen
}

// queue adds a ticket for a duel, and gives the matchmaker time to see it.
func (w *world) queue(c grid.Caller) {
	must(w, c, matchmaker.Add, &matchmaker.Ticket{ID: c.User, Min: 2, Max: 2})
	time.Sleep(time.Second)
}
