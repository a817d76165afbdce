package hosted_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/lobby"
)

func (w *world) update(c *grid.Caller, r hosted.UpdateRequest) error {
	_, err := do(w, c, hosted.Update, &r)
	return err
}

func (w *world) wantCode(err error, want fault.Code) {
	w.t.Helper()
	if err == nil || fault.Of(err).Code != want {
		w.t.Fatalf("got %v, want %v", err, want)
	}
}

func TestPlayerReturnsToAClosedMatchAboveItsLimit(t *testing.T) {
	w := newWorld(t, withoutRates)
	host, guest, other, stranger := w.player("host"), w.player("guest"), w.player("other"), w.player("stranger")
	id := w.start(hosted.CreateRequest{Limit: 4, Handover: true}, host, guest, other)
	w.want(w.update(host, hosted.UpdateRequest{ID: id, Term: 1, Open: new(false), Limit: new(2)}), nil)
	w.cut(guest)
	restarted := w.connect(guest.User, w.Origin())
	w.want(w.enter(restarted, id), nil)
	if members := w.members(id); len(members) != 3 || !slices.Contains(members, restarted.Session) {
		t.Fatalf("the members are %v", members)
	}

	w.leave(host, id)
	w.wantHost(id, other, 2)
	w.want(w.enter(stranger, id), hosted.ErrClosed)
	w.want(w.update(host, hosted.UpdateRequest{ID: id, Term: 1, Open: new(true)}), hosted.ErrNotHost)
	w.want(w.update(other, hosted.UpdateRequest{ID: id, Term: 2, Open: new(true)}), nil)
	w.want(w.enter(stranger, id), lobby.ErrFull)
	w.leave(restarted, id)
	w.want(w.enter(stranger, id), nil)
}

func TestInvalidUpdateChangesNothing(t *testing.T) {
	w := newWorld(t, withoutRates)
	host := w.player("host")
	id := w.start(hosted.CreateRequest{Limit: 4}, host)
	for _, r := range []hosted.UpdateRequest{
		{Limit: new(0)}, {Limit: new(-1)}, {Limit: new(hosted.PlayersMax + 1)},
		{Label: new(strings.Repeat("x", hosted.LabelBytesMax+1))}, {Label: new("\xff")},
	} {
		r.ID = id
		r.Term = 1
		r.Open = new(false)
		w.wantCode(w.update(host, r), fault.InvalidArgument)
	}
	w.wantSettings(id, hosted.Host{Revision: 1, Open: true, Limit: 4})
}

func TestUpdatesHaveARateLimit(t *testing.T) {
	w := newWorld(t)
	host := w.player("host")
	r := hosted.UpdateRequest{ID: w.start(hosted.CreateRequest{Limit: 4}, host), Term: 1}
	for range hosted.UpdateBurstMax {
		w.want(w.update(host, r), nil)
	}
	w.wantCode(w.update(host, r), fault.ResourceExhausted)
	w.want(w.update(&backend, r), nil)
	w.pass(time.Second)
	w.want(w.update(host, r), nil)
}

func TestUpdateWaitsForItsFeatureLevel(t *testing.T) {
	w := newWorld(t, func(s *grid.Services) { s.FeatureLevel = func() uint64 { return hosted.Update.Since - 1 } })
	host := w.player("host")
	id := w.start(hosted.CreateRequest{Limit: 4}, host)
	w.wantCode(w.update(host, hosted.UpdateRequest{ID: id, Term: 1, Open: new(false)}), fault.Unimplemented)
}

func TestShadowBannedHostListsNothing(t *testing.T) {
	w := newWorld(t, withoutRates)
	banned, guest := w.player("banned"), w.player("guest")
	banned.Shadowed = true
	id := w.start(hosted.CreateRequest{Limit: 4, Public: true}, banned, guest)
	wantListed := func(want int) {
		t.Helper()
		seen, err := w.hostOf(id)
		if got := w.listed(hosted.ListRequest{}); len(got) != want || !seen.Public || err != nil {
			t.Fatalf("the list is %v, and the members see %+v: %v", got, seen, err)
		}
	}
	wantListed(0)
	w.want(w.update(banned, hosted.UpdateRequest{ID: id, Term: 1, Public: new(true)}), nil)
	wantListed(0)
	w.want(w.update(&backend, hosted.UpdateRequest{ID: id, Label: new("polite")}), nil)
	wantListed(1)
	w.want(w.update(banned, hosted.UpdateRequest{ID: id, Term: 1, Label: new("rude")}), nil)
	wantListed(0)
}
