package hosted_test

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/session"
)

var forFriend = hosted.CreateRequest{Code: "FRIEND", Limit: 2, Public: true, AwaitsGuest: true}

// lose ends a session while it is away.
func (w *world) lose(c *grid.Caller) {
	w.cut(c)
	_, err := do(w, &backend, session.End, &session.EndRequest{User: c.User, Session: c.Session})
	w.want(err, nil)
}

func (w *world) wantEnded(id grid.ID) {
	w.t.Helper()
	_, err := w.hostOf(id)
	w.want(err, hosted.ErrEnded)
}

// absences are the ways in which a host can be gone when its friend arrives.
var absences = map[string]func(*world, *grid.Caller){"away": (*world).cut, "without a session": (*world).lose}

func TestMatchWaitsForItsFirstGuest(t *testing.T) {
	for name, vanish := range absences {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, withoutRates)
			host, friend := w.player("host"), w.player("friend")
			id := w.start(forFriend, host)
			vanish(w, host)
			w.pass(time.Minute)
			w.want(w.enter(friend, id), nil)
			w.pass(hosted.GuestWait - 2*time.Minute)
			w.want(w.Freeze()(), nil)
			w.wantHost(id, host, 1)
			w.want(w.enter(w.player("stranger"), id), lobby.ErrFull)
			if listed := w.listed(hosted.ListRequest{}); len(listed) > 0 {
				t.Errorf("a match without its host is listed: %v", listed)
			}

			back := w.connect(host.User, w.Origin())
			w.want(w.enter(back, id), nil)
			w.wantHost(id, back, 2)
			if listed := w.listed(hosted.ListRequest{}); len(listed) != 1 || listed[0].Players != 2 {
				t.Errorf("the list is %v", listed)
			}

			w.cut(back) // the usual wait applies from now on
			w.pass(11 * time.Second)
			w.wantEnded(id)
		})
	}
}

func TestWaitForTheFirstGuestEnds(t *testing.T) {
	for name, vanish := range absences {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, withoutRates)
			host, friend := w.player("host"), w.player("friend")
			id := w.start(forFriend, host)
			vanish(w, host)
			w.pass(hosted.GuestWait / 2)
			w.want(w.enter(friend, id), nil)
			w.leave(friend, id) // a guest who gives up has not met the host
			w.want(w.enter(friend, id), nil)
			w.wantHost(id, host, 1)
			w.pass(hosted.GuestWait/2 + time.Second)
			w.wantEnded(id)
			if got := w.ending(friend, id); got != session.HostLeft.Err().Reason {
				t.Errorf("the friend was told %q", got)
			}
		})
	}
}

func TestOnlyALostHostWithoutGuestsIsAwaited(t *testing.T) {
	update := func(w *world, r hosted.UpdateRequest) {
		_, err := do(w, &backend, hosted.Update, &r)
		w.want(err, nil)
	}
	for name, before := range map[string]func(w *world, host *grid.Caller, id grid.ID){
		"it leaves": func(w *world, host *grid.Caller, id grid.ID) { w.leave(host, id) },
		"it has had a guest": func(w *world, _ *grid.Caller, id grid.ID) {
			guest := w.player("guest")
			w.want(w.enter(guest, id), nil)
			w.leave(guest, id)
		},
		"closed": func(w *world, _ *grid.Caller, id grid.ID) {
			update(w, hosted.UpdateRequest{ID: id, Open: new(false)})
		},
		"one seat": func(w *world, _ *grid.Caller, id grid.ID) {
			update(w, hosted.UpdateRequest{ID: id, Limit: new(1)})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, withoutRates)
			host := w.player("host")
			id := w.start(forFriend, host)
			before(w, host, id)
			w.lose(host)
			w.wantEnded(id)
		})
	}
}

func TestAwaitedHostCreatesItsMatchAgain(t *testing.T) {
	w := newWorld(t, withoutRates)
	host, friend := w.player("host"), w.player("friend")
	first := w.start(forFriend, host)
	w.lose(host)
	_, err := do(w, friend, hosted.Create, &forFriend)
	w.want(err, lobby.ErrCodeTaken)

	host = w.connect(host.User, w.Origin())
	second := w.start(forFriend, host)
	w.wantEnded(first)
	_, err = do(w, host, hosted.Store, &hosted.StoreRequest{ID: second, Term: 1, Data: []byte("earlier")})
	w.want(err, nil)
	w.lose(host)
	w.want(w.enter(friend, second), nil)

	host = w.connect(host.User, w.Origin())
	larger := forFriend
	larger.Limit = 3
	if third := w.start(larger, host); third != second || len(w.members(second)) != 2 {
		t.Fatalf("the friend was left behind in %v, and the host is in %v", second, third)
	}
	w.wantHost(second, host, 2)
	w.wantSettings(second, hosted.Host{Revision: 2, Open: true, Public: true, Limit: 3})
	if loaded, err := do(w, host, hosted.Load, &hosted.Request{ID: second}); err != nil || len(loaded.Data) > 0 {
		t.Errorf("the new game has the snapshot %q: %v", loaded.Data, err)
	}
}

func TestUnusedMatchLeavesNothingBehind(t *testing.T) {
	w := newWorld(t, withoutRates)
	host := w.player("host")
	w.start(forFriend, host)
	w.lose(host)
	w.pass(hosted.GuestWait + time.Second)
	for _, things := range []string{"hosted_matches", "hosted_seats"} {
		if size := w.Sizes().Of(things); size != (grid.Size{}) {
			t.Errorf("%s are left: %v", things, size)
		}
	}
}
