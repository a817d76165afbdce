package account

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

const second = 1_000_000

// message is an outbox message in flight between two slots.
type message struct {
	from, to grid.Slot
	kind     grid.Kind
	body     []byte
}

// place is a simulated slot with its own clock.
type place struct {
	*Accounts
	stamp, ahead int64
}

// world simulates several slots and the messages in flight between them.
type world struct {
	now      int64
	level    uint64
	places   map[grid.Slot]*place
	messages []message
	under    []request // unfinished requests that have reserved a username or identity
	made     map[grid.ID]int
	gaveUp   map[string]gaveUp
	ended    map[grid.ID]grid.Ending
	untold   bool // simulates a gateway that has not acknowledged a rename
	frozen   *Accounts
	was      []byte
}

// gaveUp records which user released a username, and when.
type gaveUp struct {
	user grid.ID
	by   Identity // identity of the deleted account, which may reuse the name
	at   int64
}

type request struct {
	kind grid.Kind
	*body
}

// sender is a fake outbox that queues one slot's outgoing messages.
type sender struct {
	*world
	from grid.Slot
}

func (s sender) Send(to grid.Slot, kind grid.Kind, b []byte) {
	if kind == session.KindOnceKnown && !s.untold { // no rename is pending: forward the message
		in := pack.NewCursor(b)
		in.Array()
		in.Skip()
		to, kind, b = grid.Slot(in.Uint()), grid.Kind(in.Uint()), in.Bytes()
	}
	if kind>>8 == KindHold>>8 { // keep account messages, and drop session messages
		s.messages = append(s.messages, message{s.from, to, kind, slices.Clone(b)})
	}
}

var (
	ids   = []Identity{{"custom", "one"}, {Device, "two"}, {Device, "three"}, {Email, "four"}}
	names = []string{"ann", "an", "ANN", "bob"}
	chaos = rand.NewChaCha8([32]byte{})
	draws = new(Client) // generates random names and ids
)

func newWorld(ahead func() int64) *world {
	draws.Calls = chance{}
	w := &world{now: 1000 * second, level: 3, places: map[grid.Slot]*place{}, made: map[grid.ID]int{},
		gaveUp: map[string]gaveUp{}, ended: map[grid.ID]grid.Ending{}}
	for _, i := range ids {
		w.places[idHandle(i.User()).slot()] = &place{Accounts: New(), ahead: ahead()}
		// A deleted account's username is reserved under this placeholder user id. When the reservation expires, a
		// message is sent to the slot of that id, so the test must simulate that slot too.
		heir := i.heir()
		w.places[grid.SlotOf(heir[:])] = &place{Accounts: New(), ahead: ahead()}
	}
	for _, name := range names {
		w.places[grid.SlotOf(name)] = &place{Accounts: New(), ahead: ahead()}
	}
	return w
}

// chance supplies random bytes to a Client.
type chance struct{ grid.Calls }

func (chance) Random(b []byte) { _, _ = chaos.Read(b) }

func (w *world) turn(at grid.Slot) *grid.Turn {
	p := w.places[at]
	p.stamp = max(p.stamp+1, w.now+p.ahead)
	return &grid.Turn{Slot: at, Stamp: p.stamp, Outbox: sender{w, at}, FeatureLevel: w.level, Sessions: w}
}

// Attached treats users with even ids as connected.
func (w *world) Attached(user grid.ID) bool { return user[15]%2 == 0 }

// EndAll notes whose sessions were ended, and why.
func (w *world) EndAll(_ *grid.Turn, user grid.ID, why grid.Ending) { w.ended[user] = why }

// Renamed panics unless the slot already returns the user's new username and display name.
func (w *world) Renamed(t *grid.Turn, user grid.ID) {
	if at := w.places[t.Slot]; at.Names(user) != at.account(user).Names {
		panic("the name before")
	}
}

func (w *world) apply(at grid.Slot, kind grid.Kind, b []byte) (pack.Cursor, error) {
	out, err := w.places[at].Apply(w.turn(at), kind, b, nil)
	return pack.NewCursor(out), err
}

// reserve reserves a username or identity. This is the first step of a registration, rename or link.
func (w *world) reserve(r *body) error {
	in, err := w.apply(r.handle.slot(), KindHold, r.append(nil))
	if err != nil {
		return err
	}
	in.Array()
	r.until = in.Int()
	const slack = 1000 // each command advances a slot's clock slightly
	g, had := w.gaveUp[string(r.handle)]
	mine := g.user == r.user || g.by != Identity{} && g.by == r.identity
	if had && !mine && w.now+slack < g.at+ReservedFor.Microseconds() {
		return fmt.Errorf("%v gets %q %d µs after %v had it", r.user, r.handle, w.now-g.at, g.user)
	}
	return nil
}

// change applies a command to the account in the user's slot. This is the last step of every account change.
func (w *world) change(kind grid.Kind, r *body) error {
	at := grid.SlotOf(r.user[:])
	was := w.places[at].account(r.user)
	_, err := w.apply(at, kind, r.append(nil))
	if err == nil && kind == KindCreate {
		w.made[r.user]++
	}
	x := w.places[at].account(r.user)
	if was != nil && (x == nil || x.Username != was.Username) && w.Attached(r.user) {
		gave := gaveUp{user: r.user, at: w.now}
		if x == nil {
			gave.by = was.Identities[0]
		}
		w.gaveUp[string(nameHandle(was.Username))] = gave
	}
	return err
}

// register begins to make an account for an identity, as Client.Login does.
func (w *world) register(i Identity, name string) (*body, error) {
	h := idHandle(i.User())
	owner, isNew := w.places[h.slot()].owner(h)
	if owner != nobody {
		return nil, errRace
	}
	r := &body{user: i.User(), identity: i}
	if !isNew {
		r.user = draws.drawUser(h.slot())
	}
	if name == "" {
		r.handle = nameHandle(draws.drawn.take(h.slot(), chance{}.Random))
		return r, w.change(KindCreate, r)
	}
	r.handle = nameHandle(name)
	return r, w.reserve(r)
}

// deliver delivers one in-flight message. To preserve ordering, it picks the oldest message with the same sender and
// receiver as message i.
func (w *world) deliver(i int) error {
	m := w.messages[i]
	i = slices.IndexFunc(w.messages, func(o message) bool { return o.from == m.from && o.to == m.to })
	m = w.messages[i]
	w.messages = slices.Delete(w.messages, i, i+1)
	_, err := w.apply(m.to, m.kind, m.body)
	return err
}

func (w *world) tick(at grid.Slot) {
	if t := w.turn(at); w.places[at].Due() <= t.Stamp {
		w.places[at].Tick(t)
	}
}

// settle delivers all messages between slots and lets reservations expire. It does not finish pending client requests.
func (w *world) settle() error {
	for range 4 {
		for len(w.messages) > 0 {
			if err := w.deliver(0); err != nil {
				return err
			}
		}
		w.now += 5 * ReservedFor.Microseconds()
		for at := range w.places {
			w.tick(at)
		}
	}
	if len(w.messages) > 0 {
		return fmt.Errorf("%d messages are sent without end", len(w.messages))
	}
	return nil
}

func (w *world) accounts() (all []*Account) {
	for _, at := range w.order() {
		w.places[at].users.all(func(row string) bool {
			all = append(all, w.places[at].account(grid.ID([]byte(row[:16]))))
			return true
		})
	}
	return all
}

// owners maps each username and identity to its owner. It returns an error if there are two owners, or if an account
// was created twice (invariants I1 and I3 in doc.go).
func (w *world) owners() (map[handle]grid.ID, error) {
	owners := map[handle]grid.ID{}
	for _, x := range w.accounts() {
		if w.made[x.User] != 1 {
			return nil, fmt.Errorf("the account %v was made %d times", x.User, w.made[x.User])
		}
		handles := []handle{nameHandle(x.Username)}
		for _, i := range x.Identities {
			handles = append(handles, idHandle(i.User()))
		}
		if len(handles) == 1 {
			return nil, fmt.Errorf("nobody can log in to the account %v", x.User)
		}
		for _, h := range handles {
			if other, taken := owners[h]; taken {
				return nil, fmt.Errorf("%v and %v have %q", x.User, other, h)
			}
			owners[h] = x.User
		}
	}
	return owners, nil
}

// TestModel interleaves the steps of logins and account changes. No two accounts may ever share a username or identity.
// At the end, every slot must have the correct owners and no reservations.
func TestModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(func() int64 { return rapid.Int64Range(-100*second, 100*second).Draw(t, "ahead") })
		ignore := func(err error) { mayBe(t, err) }
		pick := func(n int) int { return rapid.IntRange(0, n-1).Draw(t, "which") }
		reserve := func(kind grid.Kind, r *body) {
			if err := w.reserve(r); err != nil {
				ignore(err)
			} else {
				w.under = append(w.under, request{kind, r})
			}
		}
		someone := func() grid.ID {
			if all := w.accounts(); len(all) > 0 {
				return all[pick(len(all))].User
			}
			return ids[0].User()
		}
		t.Repeat(map[string]func(*rapid.T){
			"register": func(*rapid.T) {
				r, err := w.register(ids[pick(len(ids))], names[pick(len(names))])
				if ignore(err); err == nil {
					w.under = append(w.under, request{KindCreate, r})
				}
			},
			"draw": func(*rapid.T) {
				_, err := w.register(ids[pick(len(ids))], "")
				ignore(err)
			},
			"rename": func(*rapid.T) {
				reserve(KindSetName, &body{user: someone(), handle: nameHandle(names[pick(len(names))])})
			},
			"link": func(*rapid.T) {
				i := ids[pick(len(ids))]
				reserve(KindAddIdentity, &body{user: someone(), handle: idHandle(i.User()), identity: i})
			},
			"unlink": func(*rapid.T) {
				ignore(w.change(KindRemoveIdentity, &body{user: someone(), identity: ids[pick(len(ids))]}))
			},
			"delete": func(*rapid.T) { ignore(w.change(KindRemove, &body{user: someone()})) },
			"go on": func(*rapid.T) {
				if len(w.under) > 0 {
					i := pick(len(w.under))
					r := w.under[i]
					w.under = slices.Delete(w.under, i, i+1)
					ignore(w.change(r.kind, r.body))
				}
			},
			"deliver": func(*rapid.T) {
				if len(w.messages) > 0 {
					ignore(w.deliver(pick(len(w.messages))))
				}
			},
			"tick": func(*rapid.T) {
				w.now += rapid.Int64Range(0, 70*second).Draw(t, "later")
				for _, at := range w.order() {
					w.tick(at)
				}
			},
			"tell": func(*rapid.T) { w.untold = !w.untold },
			"clone": func(*rapid.T) {
				w.frozen = w.places[w.order()[pick(len(w.places))]].Clone()
				w.was = gridtest.Encode(w.frozen)
			},
			"restore": func(*rapid.T) {
				for _, p := range w.places {
					p.Accounts = gridtest.Recode(t, Decode, p.Accounts)
				}
			},
			"": func(*rapid.T) {
				if err := w.check(); err != nil {
					t.Fatal(err)
				}
			},
		})
		if err := w.end(); err != nil {
			t.Fatal(err)
		}
	})
}

// mayBe fails the test unless the error is one that a player may legitimately get.
func mayBe(t *rapid.T, err error) {
	switch fault.CodeOf(err) {
	case fault.OK, fault.AlreadyExists, fault.Aborted, fault.NotFound, fault.PermissionDenied:
	default:
		t.Fatal(err)
	}
}

// check verifies that usernames, identities and user ids are unique. It also verifies that an earlier clone of the
// state has not changed. These are invariants I1, I3 and I5 in doc.go.
func (w *world) check() error {
	if w.frozen != nil && !bytes.Equal(gridtest.Encode(w.frozen), w.was) {
		return errors.New("a clone has changed")
	}
	_, err := w.owners()
	return err
}

// end delivers all messages, then verifies that the correct owner is recorded for every username and identity
// (invariant I2 in doc.go).
func (w *world) end() error {
	w.untold = false
	if err := w.settle(); err != nil {
		return err
	}
	owners, err := w.owners()
	if err != nil {
		return err
	}
	for _, p := range w.places {
		if n := p.reserved.rows.Len() + p.due.Len(); n > 0 {
			return fmt.Errorf("%d reservations are left", n)
		}
	}
	for h, user := range owners {
		if got, _ := w.places[h.slot()].owner(h); got != user {
			return fmt.Errorf("%q is known to be %v's, want %v", h, got, user)
		}
	}
	for _, h := range handles() {
		if got, _ := w.places[h.slot()].owner(h); got != owners[h] {
			return fmt.Errorf("%q is known to be %v's, want %v", h, got, owners[h])
		}
	}
	return nil
}

// handles returns the usernames and identities that the test's users compete for.
func handles() (all []handle) {
	for _, name := range names {
		all = append(all, nameHandle(name))
	}
	for _, i := range ids {
		all = append(all, idHandle(i.User()))
	}
	return all
}

// order returns the slots, always in the same order.
func (w *world) order() (all []grid.Slot) {
	for at := range w.places {
		all = append(all, at)
	}
	slices.Sort(all)
	return all
}
