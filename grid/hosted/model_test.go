package hosted_test

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/session"
)

// No deadline is a multiple of the step, so the few µs that commands take never decide anything.
const (
	step        = 700 * time.Millisecond
	wait        = 2500 * time.Millisecond
	reservation = 15 * time.Second
	secondWait  = 10 * time.Second // for the host, after all players were away
)

var labels = []string{"", "cave", "lake"}

// actor is a session.
type actor struct {
	*grid.Caller
	isAway bool
}

type member struct {
	*actor
	hasEntered bool
	since      time.Duration // of the reservation or the absence
	isApproved bool
	patience   time.Duration // how long the absence may last
	isHeld     bool          // the host's seat, without its session on the stream
}

// naive is the model of a match.
type naive struct {
	hosted.CreateRequest
	id       grid.ID
	members  []*member
	host     *member
	term     uint64
	snapshot string
	hasEnded bool
	isClosed bool
	revision uint64
	capacity int // the limit, or more while players remain from before it was lowered
}

func (m *naive) isOpen() bool { return !m.isClosed && len(m.members) < m.Limit }

func (m *naive) trimCapacity() { m.capacity = max(m.Limit, min(m.capacity, len(m.members))) }

func (m *naive) find(a *actor) *member {
	for _, x := range m.members {
		if x.actor == a {
			return x
		}
	}
	return nil
}

func (m *naive) selected(by func(*member) bool) []*member {
	return slices.DeleteFunc(slices.Clone(m.members), func(x *member) bool { return !by(x) })
}

func (x *member) isAbsent() bool  { return x.hasEntered && x.isAway }
func (x *member) isPresent() bool { return x.hasEntered && !x.isAway }
func (x *member) isInside() bool  { return x.hasEntered }

func (x *member) isGone() bool { return x.isAbsent() || x.isHeld }

func (x *member) isOverdue(now time.Duration) bool { return x.isAbsent() && now-x.since > x.patience }

func (x *member) hasExpired(now time.Duration) bool {
	if x.isHeld {
		return now-x.since > hosted.GuestWait
	}
	return !x.hasEntered && now-x.since > reservation
}

func (m *naive) waitsLongFor(x *member) bool {
	return x == m.host && m.AwaitsGuest && !m.isClosed && m.Limit > 1
}

func (m *naive) missesHost() bool { return m.AwaitsGuest && m.host != nil && m.host.isGone() }

// noteComing is called just before a member becomes present.
func (m *naive) noteComing(now time.Duration) {
	if m.host == nil || !m.host.isAbsent() || len(m.selected((*member).isPresent)) > 0 {
		return
	}
	if m.host.since+m.host.patience < now+secondWait {
		m.host.since = now
		m.host.patience = secondWait
	}
}

func (m *naive) isHostedBy(a *actor) bool { return m.host != nil && m.host.actor == a }

// model drives the real features and the naive matches with the same random actions.
type model struct {
	*world
	random  *rand.Rand
	actors  []*actor
	matches []*naive
	seen    map[string]int
}

func (o *model) end(m *naive) {
	m.hasEnded = true
	m.members = nil
	m.host = nil
}

// meet applies the rules for a host who awaits a first guest.
func (o *model) meet(m *naive) {
	if !m.AwaitsGuest || !slices.Contains(m.members, m.host) {
		return
	}
	returned := m.selected(func(x *member) bool { return x.User == m.host.User && x.isPresent() })
	if m.host.isHeld && len(returned) > 0 {
		o.seen["a held seat was taken again"]++
		m.members = m.selected(func(x *member) bool { return x != m.host })
		m.host = returned[0]
		m.host.isApproved = true
		m.term++
	}
	if m.host.isPresent() && len(m.selected((*member).isPresent)) > 1 {
		m.AwaitsGuest = false
	}
}

// settle applies the rules for a missing host.
func (o *model) settle(m *naive) {
	m.members = m.selected(func(x *member) bool { return !x.hasExpired(o.now) })
	o.meet(m)
	m.trimCapacity()
	hasLeft := !slices.Contains(m.members, m.host)
	isOverdue := !hasLeft && m.host.isOverdue(o.now) && len(m.selected((*member).isPresent)) > 0
	heirs := m.selected(func(x *member) bool { return m.Handover && x.isApproved && x != m.host })
	present := slices.DeleteFunc(slices.Clone(heirs), func(x *member) bool { return !x.isPresent() })
	switch {
	case m.hasEnded || !hasLeft && !isOverdue:
	case len(heirs) == 0:
		o.seen["ended with the host"]++
		o.end(m)
	case len(present) > 0:
		o.seen[fmt.Sprint("handed over, after a wait: ", isOverdue)]++
		m.host = present[0]
		m.term++
		m.AwaitsGuest = false
	case hasLeft && m.host != nil:
		o.seen["without a host"]++
		m.host = nil
		m.term++
		m.AwaitsGuest = false
	}
}

func (o *model) drop(m *naive, a *actor) {
	m.members = m.selected(func(x *member) bool { return x.actor != a || !x.hasEntered })
	o.settle(m)
}

// lose is like drop, but for a session that has ended or was replaced.
func (o *model) lose(m *naive, a *actor) {
	if own := m.find(a); own != nil && own.isAbsent() && m.waitsLongFor(own) {
		own.hasEntered = false
		own.isHeld = true
		own.since = o.now
	}
	o.drop(m, a)
}

func (o *model) createAgain(m *naive, r hosted.CreateRequest) {
	o.seen["created again"]++
	m.CreateRequest = r
	m.AwaitsGuest = true
	m.isClosed = false
	m.snapshot = ""
	m.revision++
}

func (o *model) create(a *actor) {
	r := hosted.CreateRequest{Code: fmt.Sprint("C", o.random.IntN(2)), Limit: 1 + o.random.IntN(4),
		Public: o.random.IntN(2) == 0, Handover: o.random.IntN(4) > 0, WaitMs: int(wait.Milliseconds()),
		AwaitsGuest: o.random.IntN(2) == 0}
	created, err := do(o.world, a.Caller, hosted.Create, &r)
	for _, m := range o.matches {
		if m.hasEnded || m.Code != r.Code {
			continue
		}
		leftOver := m.selected(func(x *member) bool {
			return x.User == a.User && x.isGone() || x.actor == a && !x.hasEntered
		})
		isInUse := len(leftOver) < len(m.members)
		if isInUse && m.missesHost() && m.host.User == a.User {
			o.want(err, nil)
			o.createAgain(m, r)
			return
		}
		if isInUse {
			o.seen["taken"]++
			o.want(err, lobby.ErrCodeTaken)
			return
		}
		o.end(m)
	}
	o.want(err, nil)
	host := &member{actor: a, since: o.now, isApproved: true}
	m := &naive{CreateRequest: r, id: created.ID, members: []*member{host}, host: host, term: 1,
		revision: 1, capacity: r.Limit}
	// The oldest of the ended matches are no longer checked.
	o.matches = slices.DeleteFunc(o.matches, func(m *naive) bool { return m.hasEnded && o.random.IntN(2) == 0 })
	o.matches = append(o.matches, m)
	if o.random.IntN(5) > 0 {
		o.join(m, a)
	}
}

// expectSeat returns the error of a request for a seat.
func (o *model) expectSeat(m *naive, a *actor) error {
	absent := m.selected(func(x *member) bool { return x.User == a.User && x.isGone() })
	coming := m.selected(func(x *member) bool { return x.User == a.User && !x.hasEntered && !x.isHeld })
	isNew := len(absent) <= len(coming)
	switch {
	case m.hasEnded:
		return lobby.ErrUnknownCode
	case m.find(a) != nil:
	case m.isClosed && isNew:
		o.seen["closed"]++
		return hosted.ErrClosed
	case len(m.members) >= m.Limit && isNew:
		o.seen["full"]++
		return lobby.ErrFull
	default:
		if m.isClosed {
			o.seen["returned to a closed match"]++
		}
		approved := m.selected(func(x *member) bool { return x.User == a.User && x.isApproved })
		m.members = append(m.members, &member{actor: a, since: o.now, isApproved: len(approved) > 0})
	}
	return nil
}

func (o *model) join(m *naive, a *actor) {
	want := o.expectSeat(m, a)
	o.want(o.enter(a.Caller, m.id), want)
	if want == nil {
		o.arrive(m, a)
	}
}

// holdSeat begins a join that either fails, or stops halfway as if its gateway had died.
func (o *model) holdSeat(m *naive, a *actor) {
	var result error
	if o.random.IntN(2) == 0 {
		result = errors.New("the join has failed")
	}
	err := o.services.HoldSeat(o.t.Context(), a.Caller, match.Key(m.id), func() error { return result })
	refusal := o.expectSeat(m, a)
	o.want(err, cmp.Or(refusal, result))
	if result != nil && !m.isHostedBy(a) {
		m.members = m.selected(func(x *member) bool { return x.actor != a || x.hasEntered })
	}
}

// arrive puts a session on the stream, if it has a reservation or a seat is free.
func (o *model) arrive(m *naive, a *actor) {
	if own := m.find(a); own != nil && own.hasEntered {
		return
	}
	for _, x := range m.selected(func(x *member) bool { return x.User == a.User && x.isAbsent() }) {
		o.seen["replaced an own session"]++
		o.lose(m, x.actor)
	}
	own := m.find(a)
	switch {
	case m.hasEnded:
	case own == nil && m.isOpen():
		m.noteComing(o.now)
		m.members = append(m.members, &member{actor: a, hasEntered: true})
	case own != nil && len(m.selected((*member).isInside)) < m.capacity:
		m.noteComing(o.now)
		own.hasEntered = true
		own.isHeld = false
	default:
		o.seen["refused by the stream"]++
		m.members = m.selected(func(x *member) bool { return x != own || x.isHeld })
	}
}

func (o *model) disconnect(a *actor) {
	o.cut(a.Caller)
	a.isAway = true
	for _, m := range o.matches {
		if own := m.find(a); own != nil && own.hasEntered {
			own.since = o.now
			own.patience = wait
			if m.waitsLongFor(own) {
				own.patience = hosted.GuestWait
			}
		}
	}
}

func (o *model) reconnect(a *actor) {
	o.resume(a.Caller)
	for _, m := range o.matches {
		if own := m.find(a); own != nil && own.hasEntered {
			m.noteComing(o.now)
		}
	}
	a.isAway = false
}

// approve lets by approve a session.
func (o *model) approve(m *naive, by, target *actor) {
	_, err := do(o.world, by.Caller, hosted.Approve, &hosted.ApproveRequest{ID: m.id, Session: target.Session})
	o.want(err, o.expectHost(m, by))
	if own := m.find(target); err == nil && own != nil {
		own.isApproved = true
	}
}

// replace ends a session, and opens another for the same user.
func (o *model) replace(a *actor) {
	_, err := do(o.world, &backend, session.End, &session.EndRequest{User: a.User, Session: a.Session})
	o.want(err, nil)
	for _, m := range o.matches {
		o.lose(m, a)
	}
	o.actors[slices.Index(o.actors, a)] = &actor{Caller: o.connect(a.User, o.Origin())}
}

func (o *model) expectHost(m *naive, a *actor) error {
	switch {
	case m.hasEnded:
		return hosted.ErrEnded
	case !m.isHostedBy(a):
		return hosted.ErrNotHost
	}
	return nil
}

// store may come from an absent session, and name an earlier term, as a delayed request does.
func (o *model) store(m *naive, a *actor) {
	r := hosted.StoreRequest{ID: m.id, Term: m.term - uint64(o.random.IntN(2)), Data: fmt.Append(nil, o.random.Int())}
	_, err := do(o.world, a.Caller, hosted.Store, &r)
	want := o.expectHost(m, a)
	if want == nil && r.Term != m.term {
		want = hosted.ErrNotHost
	}
	o.want(err, want)
	if want == nil {
		o.seen["stored"]++
		m.snapshot = string(r.Data)
	}
}

// sometimes returns a value for one in three settings.
func sometimes[T any](o *model, value T) *T {
	if o.random.IntN(3) > 0 {
		return nil
	}
	return &value
}

// update mostly comes from the host, but may name an earlier term.
func (o *model) update(m *naive, a *actor) {
	if m.host != nil && o.random.IntN(4) > 0 {
		a = m.host.actor
	}
	r := hosted.UpdateRequest{ID: m.id, Term: m.term - uint64(o.random.IntN(5)/4),
		Open: sometimes(o, o.random.IntN(2) == 0), Public: sometimes(o, o.random.IntN(2) == 0),
		Label: sometimes(o, labels[o.random.IntN(len(labels))]), Limit: sometimes(o, 1+o.random.IntN(4))}
	_, err := do(o.world, a.Caller, hosted.Update, &r)
	want := o.expectHost(m, a)
	if want == nil && r.Term != m.term {
		want = hosted.ErrNotHost
	}
	o.want(err, want)
	if want != nil {
		return
	}
	before := m.settings()
	m.isClosed = !*cmp.Or(r.Open, &before.Open)
	m.Public = *cmp.Or(r.Public, &before.Public)
	m.Label = *cmp.Or(r.Label, &before.Label)
	m.Limit = *cmp.Or(r.Limit, &before.Limit)
	if m.settings() != before {
		m.revision++
	}
	if len(m.selected((*member).isInside)) > m.Limit {
		o.seen["more players than the limit"]++
	}
}

// settings returns the part of a Host that an update changes.
func (m *naive) settings() hosted.Host {
	return hosted.Host{Revision: m.revision, Open: !m.isClosed, Public: m.Public, Label: m.Label, Limit: m.Limit}
}

func (o *model) remove(m *naive, a *actor) {
	target := o.actors[o.random.IntN(len(o.actors))]
	_, err := do(o.world, a.Caller, hosted.Remove, &hosted.RemoveRequest{ID: m.id, Session: target.Session})
	o.want(err, o.expectHost(m, a))
	if err == nil {
		o.drop(m, target)
	}
}

func (o *model) close(m *naive, a *actor) {
	_, err := do(o.world, a.Caller, hosted.Close, &hosted.Request{ID: m.id})
	o.want(err, o.expectHost(m, a))
	if err == nil {
		o.end(m)
	}
}

func (o *model) act() {
	a := o.actors[o.random.IntN(len(o.actors))]
	m := o.matches[o.random.IntN(len(o.matches))]
	switch dice := o.random.IntN(34); {
	case dice >= 30:
		o.update(m, a)
	case dice < 8:
		o.pass(step * time.Duration(1+o.random.IntN(3)))
	case dice < 11:
		o.store(m, a)
	case dice < 12:
		o.replace(a)
	case dice < 13:
		o.want(o.Freeze()(), nil)
	case a.isAway && dice < 20:
		o.reconnect(a)
	case a.isAway:
	case dice < 17:
		o.disconnect(a)
	case dice < 19:
		o.create(a)
	case dice < 24:
		o.join(m, a)
		o.settle(m)
		o.approve(m, a, a)
		if m.host != nil && o.random.IntN(4) > 0 {
			o.approve(m, m.host.actor, a)
		}
	case dice < 25:
		o.holdSeat(m, a)
	case dice < 26: // a backend needs no reservation
		_, err := do(o.world, &backend, session.Join,
			&session.JoinRequest{User: a.User, Session: a.Session, Key: string(match.Key(m.id))})
		o.want(err, nil)
		o.arrive(m, a)
	case dice < 27:
		o.leave(a.Caller, m.id)
		o.drop(m, a)
	case dice < 29:
		o.remove(m, a)
	default:
		o.close(m, a)
	}
}

// check compares a match's members, host and snapshot with the model.
func (o *model) check(m *naive) {
	var want []grid.SessionID
	for _, x := range m.selected((*member).isInside) {
		want = append(want, x.Session)
	}
	slices.Sort(want)
	got := o.members(m.id)
	if !slices.Equal(got, want) || len(got) > m.capacity {
		o.t.Fatalf("the members are %v, want %v, with room for %d", got, want, m.capacity)
	}
	switch {
	case m.hasEnded:
		_, err := o.hostOf(m.id)
		o.want(err, hosted.ErrEnded)
	case m.host == nil:
		o.wantHost(m.id, &grid.Caller{}, m.term)
	default:
		o.wantHost(m.id, m.host.Caller, m.term)
	}
	if !m.hasEnded {
		o.wantSettings(m.id, m.settings())
	}
	for _, a := range o.actors {
		loaded, err := do(o.world, a.Caller, hosted.Load, &hosted.Request{ID: m.id})
		o.want(err, o.expectHost(m, a))
		if err == nil && string(loaded.Data) != m.snapshot {
			o.t.Fatalf("the snapshot is %q, want %q", loaded.Data, m.snapshot)
		}
	}
}

func (o *model) checkList() {
	onlyOpen := o.random.IntN(2) == 0
	label := labels[o.random.IntN(len(labels))]
	var want []hosted.Listing
	for _, m := range o.matches {
		isWanted := (!onlyOpen || m.isOpen()) && (label == "" || label == m.Label)
		if m.Public && isWanted && !m.missesHost() && len(m.selected((*member).isPresent)) > 0 {
			want = append(want, hosted.Listing{ID: m.id, Code: m.Code, Label: m.Label,
				Players: min(len(m.members), m.capacity), Limit: m.Limit, Closed: m.isClosed})
		}
	}
	slices.SortFunc(want, func(a, b hosted.Listing) int { return cmp.Compare(a.ID.String(), b.ID.String()) })
	search := hosted.ListRequest{Open: onlyOpen}
	if label != "" {
		search.Query = "+label:" + label
	}
	if got := o.listed(search); !slices.Equal(got, want) {
		o.t.Fatalf("the list is %v, want %v", got, want)
	}
}

func runModel(t *testing.T, seed uint64, seen map[string]int) {
	o := &model{world: newWorld(t, withoutRates), random: rand.New(rand.NewPCG(seed, 0)), seen: seen}
	for i := range 3 { // each user has two sessions
		first := o.player(fmt.Sprint("player", i))
		o.actors = append(o.actors, &actor{Caller: first}, &actor{Caller: o.connect(first.User, o.Origin())})
	}
	o.create(o.actors[0])
	for range 600 {
		o.act()
		for _, m := range o.matches {
			o.settle(m)
			o.check(m)
		}
		o.checkList()
	}
	for _, a := range slices.Clone(o.actors) {
		o.replace(a)
	}
	o.pass(hosted.GuestWait + step)
	for _, things := range []string{"hosted_matches", "hosted_seats", "listed_matches"} {
		if size := o.Sizes().Of(things); size != (grid.Size{}) {
			t.Errorf("%s are left: %v", things, size)
		}
	}
}

func TestModel(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(30) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { runModel(t, seed, seen) })
	}
	t.Log(seen)
	const cases = 14
	if len(seen) != cases {
		t.Errorf("the runs have reached %d of %d cases", len(seen), cases)
	}
}
