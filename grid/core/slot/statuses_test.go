package slot

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// statusWorld runs slots that reach grid.StatusLevel at different times, and whose outboxes are slow.
type statusWorld struct {
	t        *testing.T
	slots    map[grid.Slot]*Slot
	upgraded map[grid.Slot]bool
	now      int64
}

func (w *statusWorld) apply(at grid.Slot, kind grid.Kind, body []byte) *pack.Cursor {
	turn := grid.Turn{FeatureLevel: grid.StatusLevel - 1}
	if w.now += 1000; w.upgraded[at] {
		turn.FeatureLevel++
	}
	out := w.slots[at].Apply(&turn, w.now, &Command{Slot: at, Kind: kind, Body: body}, nil)
	if out[0] != 0 {
		w.t.Fatalf("command %#x: %q", kind, out)
	}
	return new(pack.NewCursor(out[1:]))
}

// work runs a slot's upgrade, and delivers some of its outbox.
func (w *statusWorld) work(from grid.Slot, chosen func(grid.Slot, uint64) bool) {
	if w.slots[from].NeedsUpgrade() {
		w.apply(from, KindDue, AppendDue(nil))
	}
	w.slots[from].Clone().Deliveries(from, chosen, func(to grid.Slot, last uint64, body []byte) {
		w.apply(to, KindDeliver, body)
		w.apply(from, KindAcknowledged, AppendAcknowledged(nil, to, last))
	})
}

type seat struct {
	user grid.ID
	id   grid.SessionID
}

// stays reports whether a user's status stream has always been in the user's slot.
func stays(u grid.ID) bool { return grid.SlotOf(u[:]) == grid.SlotOf(grid.StatusKey(nil, u)) }

func (w *statusWorld) do(kind grid.Kind, q grid.Request) {
	ops := session.Ops()
	op := ops[slices.IndexFunc(ops, func(op grid.Op) bool { return op.Kind == kind })]
	key, body, _ := op.Accept(&grid.Caller{Server: true}, new(pack.NewCursor(q.Append(nil))), q.Fields(), nil)
	w.apply(grid.SlotOf(key), kind, body)
}

func (w *statusWorld) check(seed uint64, u grid.ID, want map[seat]string, settled bool) {
	query := pack.AppendBytes(pack.AppendArray(nil, 3), grid.StatusKey(nil, u))
	query = pack.AppendUint(pack.AppendNil(query), presence.PageMembersMax)
	list, err := call.Reply[presence.ListReply](w.slots[grid.SlotOf(u[:])].Query(presence.KindList, query, nil))
	if !settled && (err == errStatusMoving || stays(u)) {
		return
	}
	got, want := map[seat]string{}, maps.Clone(want)
	for _, m := range list.Members {
		got[seat{m.User, m.Session}] = m.Status
	}
	foreign := func(s seat, _ string) bool { return !settled && s.user != u }
	maps.DeleteFunc(got, foreign)
	if maps.DeleteFunc(want, foreign); err != nil || !maps.Equal(got, want) {
		w.t.Fatalf("seed %d: the statuses are %v, %v, want %v", seed, got, err, want)
	}
}

// TestStatusesMoveToTheUsersSlot changes statuses during an upgrade. The user's slot must never list a wrong status for
// the user's own sessions, the others' presences must arrive too, and none may outlive its session.
func TestStatusesMoveToTheUsersSlot(t *testing.T) {
	users := []grid.ID{{1}, {2}, {3}}
	for n := 0; !stays(users[2]); n++ {
		users[2] = grid.UserID("custom", fmt.Sprint(n))
	}
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		w := &statusWorld{t: t, slots: map[grid.Slot]*Slot{}, upgraded: map[grid.Slot]bool{}}
		want := map[grid.ID]map[seat]string{}
		for _, u := range users {
			w.slots[grid.SlotOf(u[:])], w.slots[grid.SlotOf(grid.StatusKey(nil, u))] = New(), New()
			want[u] = map[seat]string{}
		}
		all, seats := slices.Sorted(maps.Keys(w.slots)), []seat(nil)
		settle := func() {
			for _, at := range slices.Repeat(all, 5) {
				w.upgraded[at] = true
				w.work(at, nil)
			}
		}
		for step := range 120 {
			u, at := users[r.IntN(len(users))], all[r.IntN(len(all))]
			key := string(grid.StatusKey(nil, u))
			switch n := r.IntN(16); {
			case n == 0 || seats == nil:
				q := session.OpenRequest{User: u, Origin: 1, Conn: uint64(step), Server: true, Status: session.Shown}
				opened, _ := session.DecodeOpenReply(
					w.apply(grid.SlotOf(u[:]), session.KindOpen, q.Append(pack.AppendArray(nil, q.Fields()))))
				seats, want[u][seat{u, opened.Session}] = append(seats, seat{u, opened.Session}), ""
			case n < 6:
				s := seats[r.IntN(len(seats))]
				want[u][s] = fmt.Sprint(step)
				w.do(session.KindJoin, &session.JoinRequest{User: s.user, Session: s.id, Key: key, Status: want[u][s]})
			case n < 8:
				s := seats[r.IntN(len(seats))]
				delete(want[u], s)
				w.do(session.KindLeave, &session.LeaveRequest{User: s.user, Session: s.id, Key: key})
			case n < 10:
				w.upgraded[at] = step > 60
			case n < 11:
				var b bytes.Buffer
				err := w.slots[at].Clone().EncodeForDigest(&b)
				if w.slots[at], _ = Decode(pack.NewDecoder(&b)); err != nil || w.slots[at] == nil {
					t.Fatalf("seed %d: slot %d is not restored: %v", seed, at, err)
				}
			default:
				w.work(at, func(grid.Slot, uint64) bool { return r.IntN(2) == 0 })
			}
			w.check(seed, u, want[u], false)
		}
		settle()
		for _, u := range users {
			w.check(seed, u, want[u], true)
		}
		for _, s := range seats {
			w.do(session.KindEnd, &session.EndRequest{User: s.user, Session: s.id})
		}
		settle()
		for at, s := range w.slots {
			if _, n := s.State(&presence.Feature).(*presence.Streams).Len(); n > 0 {
				t.Fatalf("seed %d: slot %d keeps %d presences", seed, at, n)
			}
		}
	}
}
