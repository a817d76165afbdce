// Package scripttest runs scripts on an in-memory grid, for testing the script API.
package scripttest

import (
	"context"
	"log/slog"
	"testing"
	"testing/fstest"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/session"
)

// World is an in-memory grid that runs a test's modules.
type World struct {
	testing.TB
	Calls   *call.Client
	Runtime *script.Runtime
	Pushes  Pushes
	Audit   *Audit // nil unless the World is from NewAudited
	Shards  *slottest.Shards
	Mails   Mails
	Events  Events
}

// New starts a World with the given modules, keyed by file name. The optional callbacks can adjust
// the runtime's options.
func New(
	t testing.TB, all script.Languages, files map[string]string, change ...func(*script.Options),
) *World {
	t.Helper()
	return start(t, nil, all, files, change)
}

// NewAudited is like New, but observes the modules' writes.
func NewAudited(
	t testing.TB, all script.Languages, files map[string]string, change ...func(*script.Options),
) *World {
	t.Helper()
	return start(t, new(Audit), all, files, change)
}

func start(
	t testing.TB, audit *Audit, all script.Languages, files map[string]string,
	change []func(*script.Options),
) *World {
	t.Helper()
	dir := fstest.MapFS{}
	for name, source := range files {
		dir[name] = &fstest.MapFile{Data: []byte(source)}
	}
	modules, err := all.Read(script.Directory{FS: dir})
	if err != nil {
		t.Fatal(err)
	}
	options := script.Options{Log: slog.New(slog.DiscardHandler)}
	for _, f := range change {
		f(&options)
	}
	shards := slottest.New()
	w := &World{TB: t, Shards: shards, Audit: audit}
	var indexes *index.Indexes
	var services grid.Services
	runtime := script.NewEngine(options).New(modules)
	matches := authoritative.NewHost(authoritative.Options{Cluster: authoritative.Alone{},
		Open: runtime.OpenMatch, Rules: runtime.MatchRules, Clock: clock.Real(), Log: options.Log})
	calls := shards.Client(func(s *grid.Services) {
		indexes = index.New(index.Options{Records: s.Records, Clock: s.Clock, Log: options.Log})
		s.Indexes, s.Matches, s.Functions = indexes.Serve, matches, runtime
		s.Mailer = &w.Mails
		s.Events = w.Events.stream(s.Clock)
		services = *s
	})
	matches.Connect(calls)
	t.Cleanup(func() { matches.Close(context.Background()) })
	t.Cleanup(indexes.Close)
	w.Calls = calls
	w.Runtime = runtime
	node := script.Node{Stores: anyReceipt{runtime.PurchaseProviders},
		Calls: w.Calls, Logins: Logins{}, Gateways: &w.Pushes}
	if audit != nil {
		audit.attach(t, calls, services)
		node.Calls = audit
		node.Touches = audit.touches
	}
	err = w.Runtime.Start(node)
	if err == nil {
		err = w.Runtime.SetIndexes(indexes)
	}
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// Call calls an RPC as the backend, and fails the test on error.
func (w *World) Call(name, payload string) string {
	w.Helper()
	return w.CallAs(&grid.Caller{Server: true}, name, payload)
}

// CallAs is like Call, but runs the RPC as the given caller.
func (w *World) CallAs(c *grid.Caller, name, payload string) string {
	w.Helper()
	out, err := w.Runtime.Call(w.Context(), c, name, payload, "")
	if err != nil {
		w.Fatal(err)
	}
	return out
}

// Connect opens a session for a user. conn must be a unique connection number.
func (w *World) Connect(user grid.ID, conn uint64) *grid.Caller {
	w.Helper()
	open := session.OpenRequest{User: user, Origin: grid.OriginOf(1, 1), Conn: conn}
	in := pack.NewCursor(w.Shards.Command(w, grid.SlotOf(user[:]), session.KindOpen, &open))
	r, err := session.DecodeOpenReply(&in)
	if err != nil {
		w.Fatal(err)
	}
	return &grid.Caller{User: user, Names: r.Names,
		Session: r.Session, Origin: open.Origin, Conn: conn}
}
