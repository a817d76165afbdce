package account

import (
	"context"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// in returns simulated slots that have synchronised clocks and hold the given number of accounts. It also returns a
// function that asserts an error's code.
func in(t *testing.T, accounts int) (w *world, refused func(error, fault.Code)) {
	w = newWorld(func() int64 { return 0 })
	refused = func(err error, code fault.Code) {
		t.Helper()
		if fault.CodeOf(err) != code {
			t.Fatalf("%v, want %v", err, code)
		}
	}
	for _, i := range ids[:accounts] {
		_, err := w.register(i, "")
		refused(err, fault.OK)
	}
	return w, refused
}

func named(user int, name string) *body {
	return &body{user: ids[user].User(), handle: nameHandle(name)}
}

// TestOlderReservation has one user send two requests for the same username. The second request completes, and the user
// then switches to another name. The username must stay reserved, because the first request is still in flight.
func TestOlderReservation(t *testing.T) {
	w, refused := in(t, 2)
	first, second, other := named(0, "ann"), named(0, "ann"), named(0, "bob")
	for _, r := range []*body{first, second, other} {
		refused(w.reserve(r), fault.OK)
	}
	refused(w.change(KindSetName, second), fault.OK)
	refused(w.change(KindSetName, other), fault.OK)
	for len(w.messages) > 0 {
		refused(w.deliver(0), fault.OK)
	}
	refused(w.reserve(named(1, "ann")), fault.AlreadyExists)
	refused(w.change(KindSetName, first), fault.OK)
	refused(w.settle(), fault.OK)
	refused(w.reserve(named(1, "ann")), fault.AlreadyExists)
	refused(w.reserve(named(1, "bob")), fault.OK)
}

// TestReservationEnds checks that a user cannot claim a username after its reservation has expired.
func TestReservationEnds(t *testing.T) {
	w, refused := in(t, 2)
	r := named(0, "ann")
	refused(w.reserve(r), fault.OK)
	refused(w.reserve(named(1, "ann")), fault.AlreadyExists)
	w.now += ReservedFor.Microseconds() + second
	refused(w.change(KindSetName, r), fault.Aborted)
	refused(w.settle(), fault.OK)
	refused(w.reserve(named(1, "ann")), fault.OK)
}

// TestAnUnlinkedIdentity checks that logging in with an unlinked identity creates a new account. The account must have
// a new user id, because ids are never reused.
func TestAnUnlinkedIdentity(t *testing.T) {
	for _, how := range []grid.Kind{KindRemoveIdentity, KindRemove} {
		w, refused := in(t, 1)
		first, i := ids[0].User(), ids[0]
		link := &body{user: first, handle: idHandle(ids[1].User()), identity: ids[1]}
		refused(w.change(KindRemoveIdentity, &body{user: first, identity: i}), fault.PermissionDenied)
		refused(w.reserve(link), fault.OK)
		refused(w.change(KindAddIdentity, link), fault.OK)
		refused(w.change(how, &body{user: first, identity: i}), fault.OK)
		refused(w.settle(), fault.OK)
		again, err := w.register(i, "")
		refused(err, fault.OK)
		if again.user == first {
			t.Errorf("after %#04x the identity gives the same user again", uint16(how))
		}
		if x := w.places[grid.SlotOf(first[:])].account(first); (x == nil) != (how == KindRemove) {
			t.Errorf("after %#04x the first account is %+v", uint16(how), x)
		}
	}
}

// TestDeleteKeepsMovedIdentity moves a guest account's original login identity to another account, as a game does when
// it merges accounts. Deleting the guest account must not take the identity from its new owner.
func TestDeleteKeepsMovedIdentity(t *testing.T) {
	w, refused := in(t, 2)
	guest, main := ids[0].User(), ids[1].User()
	link := func(user grid.ID, i Identity) {
		r := &body{user: user, handle: idHandle(i.User()), identity: i}
		refused(w.reserve(r), fault.OK)
		refused(w.change(KindAddIdentity, r), fault.OK)
		refused(w.settle(), fault.OK)
	}
	link(guest, ids[2])
	refused(w.change(KindRemoveIdentity, &body{user: guest, identity: ids[0]}), fault.OK)
	refused(w.settle(), fault.OK)
	link(main, ids[0])
	refused(w.change(KindRemove, &body{user: guest}), fault.OK)
	refused(w.settle(), fault.OK)
	h := idHandle(guest)
	if owner, _ := w.places[h.slot()].owner(h); owner != main {
		t.Errorf("the identity belongs to %v, want %v", owner, main)
	}
}

// TestADeletedNameComesBack deletes the account of a connected player. That player can reuse the username immediately,
// but other players cannot.
func TestADeletedNameComesBack(t *testing.T) {
	w, refused := in(t, 0)
	connected := slices.IndexFunc(ids[:], func(i Identity) bool { return w.Attached(i.User()) })
	i, other := ids[connected], ids[(connected+1)%len(ids)]
	for range 3 {
		r, err := w.register(i, "ann")
		refused(err, fault.OK)
		refused(w.change(KindCreate, r), fault.OK)
		refused(w.settle(), fault.OK)
		refused(w.change(KindRemove, &body{user: r.user}), fault.OK)
		for len(w.messages) > 0 {
			refused(w.deliver(0), fault.OK)
		}
		if w.Attached(r.user) {
			_, err = w.register(other, "ann")
			refused(err, fault.AlreadyExists)
		}
	}
}

// TestTokens checks which tokens are revoked by a logout, by a ban, and by a login in single-login mode.
func TestTokens(t *testing.T) {
	w, refused := in(t, 1)
	user, one, two := ids[0].User(), grid.ID{1}, grid.ID{2}
	account := func() *Account { return w.places[grid.SlotOf(user[:])].account(user) }
	version := account().Version // the account version that the tested tokens carry
	good := func(login grid.ID, session, refresh bool) {
		t.Helper()
		x := account()
		got := [2]bool{x.Accepts(grid.Grant{Login: login, Version: version}),
			x.Accepts(grid.Grant{Login: login, Version: version, Refresh: true})}
		if got != [2]bool{session, refresh} {
			t.Errorf("tokens of %v are good: %v; want %v, %v", login[0], got, session, refresh)
		}
	}
	logout := func(login []byte, refresh bool) {
		t.Helper()
		r := &body{user: user, secret: login, flag: refresh, until: w.now + 60*second}
		refused(w.change(KindEndLogins, r), fault.OK)
	}
	again := func() { // checks that the old tokens are revoked, then simulates a new login
		t.Helper()
		good(one, false, false)
		good(two, false, false)
		if since := int64(account().Version); since != w.places[grid.SlotOf(user[:])].stamp {
			t.Errorf("the logins before %d were revoked, want all up to now", since)
		}
		version = account().Version
		good(one, !account().Banned, !account().Banned)
	}
	logout(one[:], true)
	good(one, true, false)
	good(two, true, true)
	logout(one[:], false)
	logout(one[:], true)
	good(one, false, false)
	good(two, true, true)
	logout(nil, false)
	again()
	logout(one[:], false)
	refused(w.change(KindEndOthers, &body{user: user}), fault.OK)
	again()
	if why := w.ended[user]; why != grid.LoggedInElsewhere {
		t.Error("a login that ends all others left their sessions")
	}
	refused(w.change(KindSetBanned, &body{user: user, flag: true}), fault.OK)
	again()
	if why := w.ended[user]; why != grid.Banned {
		t.Errorf("a ban ended the sessions as %d", why)
	}
	refused(w.change(KindEndOthers, &body{user: user}), fault.PermissionDenied)
	refused(w.change(KindSetBanned, &body{user: user}), fault.OK)
	again()
	if why := w.ended[user]; why != grid.LoggedOut {
		t.Errorf("the end of a ban ended the sessions as %d", why)
	}
	for i := range revokedMax + 1 { // too many individual logouts revoke all of the user's logins
		login := grid.ID{3, byte(i)}
		logout(login[:], false)
	}
	again()
}

// overloaded is a fake grid.Calls that is always too busy to hash a password.
type overloaded struct{ grid.Calls }

func (overloaded) Query(context.Context, grid.Slot, grid.Kind, []byte) ([]byte, error) {
	return pack.AppendBytes(pack.AppendArray(nil, 1), nil), nil // no move from Nakama is under way
}
func (overloaded) Random([]byte)                        {}
func (overloaded) Compute(context.Context, func()) bool { return false }

// A request to set a password gets a retryable error when too many passwords are already being hashed.
func TestHashRefused(t *testing.T) {
	k := handlers{Client: &Client{Calls: overloaded{}}}
	if _, err := k.hashNew(t.Context(), "correct horse"); err != errBusy {
		t.Errorf("%v, want %v", err, errBusy)
	}
}

func FuzzDecode(f *testing.F) {
	w := newWorld(func() int64 { return 0 })
	all := New() // all slots share this state, so that one snapshot contains every row
	for at := range w.places {
		w.places[at].Accounts = all
	}
	for i, name := range names {
		r, err := w.register(ids[i], name)
		if err == nil && i < 3 {
			err = w.change(KindCreate, r)
		}
		if err == nil && i == 0 {
			err = w.deliver(0)
		}
		if err != nil {
			f.Fatal(err)
		}
	}
	gridtest.FuzzDecode(f, Decode, func(t *testing.T, a *Accounts) {
		turn := &grid.Turn{Stamp: 1 << 40, Outbox: sender{&world{}, 0}, Sessions: w}
		a.Tick(turn)
		for kind := KindHold; kind <= KindEndOthers; kind++ {
			r := body{user: ids[0].User(), handle: nameHandle(names[0]), until: 1 << 41, flag: true, identity: ids[1]}
			if out, err := a.Apply(turn, kind, r.append(nil), nil); err != nil && len(out) > 0 {
				t.Fatalf("%v, and output %q", err, out)
			}
		}
	}, New(), all)
}

func FuzzApply(f *testing.F) {
	r := body{user: ids[0].User(), handle: nameHandle(names[0]), until: 1 << 41, flag: true, identity: ids[0]}
	for kind := KindHold; kind <= KindGet; kind++ {
		f.Add(uint16(kind), r.append(nil))
	}
	f.Fuzz(func(t *testing.T, kind uint16, b []byte) {
		a, before := New(), gridtest.Encode(New())
		w := &world{ended: map[grid.ID]grid.Ending{}}
		turn := &grid.Turn{Stamp: 1, Outbox: sender{w, 0}, Sessions: w}
		_, err := a.Apply(turn, grid.Kind(kind), b, nil)
		if err != nil && string(gridtest.Encode(a)) != string(before) {
			t.Fatalf("%v, and something has changed", err)
		}
		gridtest.Recode(t, Decode, a)
		_, _ = a.Query(grid.Kind(kind), b, nil)
	})
}

// TestName checks that looking up a user's username and display name does not allocate. Every chat message and presence
// needs this lookup.
func TestName(t *testing.T) {
	w, _ := in(t, 1)
	user := ids[0].User()
	at := w.places[grid.SlotOf(user[:])]
	x := at.account(user)
	for range 4 {
		if got := at.Names(user); got != x.Names || at.Names(ids[1].User()) != (grid.Names{}) {
			t.Errorf("called %q, want %q", got, x.Names)
		}
		if at.Shadowed(user) != x.Shadowed || at.Shadowed(ids[1].User()) {
			t.Errorf("whether others are to notice %+v is forgotten", x)
		}
		if n := testing.AllocsPerRun(100, func() { at.Names(user) }); n > 0 {
			t.Errorf("%v allocations", n)
		}
		if x.Shadowed = !x.Shadowed; !x.Shadowed {
			x.DisplayName, x.Renamed = "Ånne 🎮 王", 7
		}
		at.setAccount(new(grid.Turn), x)
		at.Accounts = gridtest.Recode(t, Decode, at.Accounts)
	}
}

// asks is a fake grid.Calls that sends queries to the test's simulated slots.
type asks struct {
	grid.Calls
	*world
}

func (a asks) Query(_ context.Context, at grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	return a.places[at].Query(kind, body, nil)
}

// TestFindsAtOnce checks that a user can be found by a new username immediately, even before the slot that the name
// hashes to has recorded its owner.
func TestFindsAtOnce(t *testing.T) {
	w, refused := in(t, 1)
	c := Client{Calls: asks{world: w}}
	r := named(0, "ann")
	refused(w.reserve(r), fault.OK)
	_, err := c.Named(t.Context(), "ann")
	refused(err, fault.NotFound)
	refused(w.change(KindSetName, r), fault.OK)
	for range 2 {
		x, err := c.Named(t.Context(), "ann")
		if refused(err, fault.OK); x.User != r.user {
			t.Errorf("%v is found, want %v", x.User, r.user)
		}
		refused(w.settle(), fault.OK)
	}
}
