package hosted_test

import (
	"errors"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// world runs the real features on slots in memory. Its time stands still between calls of pass.
type world struct {
	*slottest.Shards
	t        *testing.T
	calls    *call.Client
	services *grid.Services
	now      time.Duration
	conns    uint64
}

const epoch = 1_800_000_000_000_000 // in Unix µs

var (
	backend = grid.Caller{Server: true}
	secret  = session.Secret{1}
)

func newWorld(t *testing.T, change ...func(*grid.Services)) *world {
	w := &world{Shards: slottest.New(), t: t}
	w.SetTime(epoch)
	keep := func(s *grid.Services) { w.services = s }
	w.calls = w.Client(append([]func(*grid.Services){w.Timed, keep}, change...)...)
	w.services.Calls = w.calls
	return w
}

// withoutRates turns the rate limits off, which need a clock.
func withoutRates(s *grid.Services) { s.Clock = nil }

func (w *world) pass(d time.Duration) {
	w.now += d
	w.Tick(epoch + w.now.Microseconds())
}

func do[Q grid.Request, R any](w *world, c *grid.Caller, op grid.Operation[Q, R], q Q) (R, error) {
	return call.Do(w.t.Context(), w.calls, *c, op, q)
}

// want fails the test unless err is the wanted error, which may be nil.
func (w *world) want(err, want error) {
	w.t.Helper()
	if !errors.Is(err, want) {
		w.t.Fatalf("got %v, want %v", err, want)
	}
}

// player signs a new user up, and opens a session.
func (w *world) player(name string) *grid.Caller {
	return w.connect(slottest.SignUp(w.t, w.calls, name).User, w.Origin())
}

func (w *world) connect(user grid.ID, at grid.Origin) *grid.Caller {
	w.conns++
	c := &grid.Caller{User: user, Origin: at, Conn: w.conns}
	reply := w.Command(w.t, grid.SlotOf(user[:]), session.KindOpen,
		&session.OpenRequest{User: user, Origin: at, Conn: c.Conn, Secret: secret})
	c.Session = gridtest.Whole(reply, session.DecodeOpenReply).Session
	return c
}

func (w *world) cut(c *grid.Caller) {
	w.Command(w.t, grid.SlotOf(c.User[:]), session.KindDetach,
		&session.DetachRequest{User: c.User, Origin: c.Origin, Conn: c.Conn, Grace: time.Hour.Microseconds()})
}

func (w *world) resume(c *grid.Caller) {
	w.conns++
	c.Conn = w.conns
	w.Command(w.t, grid.SlotOf(c.User[:]), session.KindResume, &session.ResumeRequest{
		User: c.User, Session: c.Session, Origin: c.Origin, Conn: c.Conn, Secret: secret, Next: secret})
}

func (w *world) enter(c *grid.Caller, id grid.ID) error {
	_, err := do(w, c, session.Enter, &session.TrackRequest{Key: string(match.Key(id))})
	return err
}

func (w *world) leave(c *grid.Caller, id grid.ID) {
	_, err := do(w, c, session.Untrack, &session.UntrackRequest{Key: string(match.Key(id))})
	w.want(err, nil)
}

// start creates a match, lets its host and some guests enter it, and approves them.
func (w *world) start(r hosted.CreateRequest, host *grid.Caller, guests ...*grid.Caller) grid.ID {
	w.t.Helper()
	created, err := do(w, host, hosted.Create, &r)
	w.want(err, nil)
	for _, c := range append([]*grid.Caller{host}, guests...) {
		w.want(w.enter(c, created.ID), nil)
		_, err = do(w, host, hosted.Approve, &hosted.ApproveRequest{ID: created.ID, Session: c.Session})
		w.want(err, nil)
	}
	return created.ID
}

func (w *world) hostOf(id grid.ID) (hosted.Host, error) {
	return do(w, &backend, hosted.Get, &hosted.Request{ID: id})
}

func (w *world) wantHost(id grid.ID, c *grid.Caller, term uint64) {
	w.t.Helper()
	got, err := w.hostOf(id)
	if err != nil || got.Session != c.Session || got.Term != term {
		w.t.Fatalf("the host is %v in term %d (%v), want %v in term %d", got.Session, got.Term, err, c.Session, term)
	}
}

// wantSettings compares the fields of a Host that an update changes.
func (w *world) wantSettings(id grid.ID, want hosted.Host) {
	w.t.Helper()
	got, err := w.hostOf(id)
	want.Key = got.Key
	want.Session = got.Session
	want.Term = got.Term
	if err != nil || got != want {
		w.t.Fatalf("the settings are %+v (%v), want %+v", got, err, want)
	}
}

func (w *world) members(id grid.ID) (all []grid.SessionID) {
	page, err := do(w, &backend, presence.List, &presence.ListRequest{Key: match.Key(id), Limit: 100})
	w.want(err, nil)
	for _, m := range page.Members {
		all = append(all, m.Session)
	}
	return all
}

// ending returns the reason for which a session was removed from a match.
func (w *world) ending(c *grid.Caller, id grid.ID) string {
	w.t.Helper()
	refused, err := do(w, c, session.GetEnding, &session.EndingRequest{Key: string(match.Key(id))})
	w.want(err, nil)
	return refused.Reason
}

func (w *world) listed(r hosted.ListRequest) []hosted.Listing {
	page, err := do(w, &backend, hosted.List, &r)
	w.want(err, nil)
	return page.Matches
}
