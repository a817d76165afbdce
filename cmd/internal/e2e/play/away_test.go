package play_test

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

func (w *world) connectResumable(name string) grid.Caller {
	return w.connectAt(name, 1, session.Secret{1})
}

func (w *world) away(c grid.Caller) {
	w.shards.Command(w, grid.SlotOf(c.User[:]), session.KindDetach,
		&session.DetachRequest{User: c.User, Origin: c.Origin, Conn: c.Conn, Grace: time.Hour.Microseconds()})
}

func (w *world) back(c *grid.Caller) {
	w.conns++
	c.Conn = w.conns
	w.shards.Command(w, grid.SlotOf(c.User[:]), session.KindResume, &session.ResumeRequest{User: c.User,
		Session: c.Session, Origin: c.Origin, Conn: c.Conn, Secret: session.Secret{1}, Next: session.Secret{1}})
}

// pass restores all slots from snapshots, and lets time pass.
func (w *world) pass(d time.Duration) {
	w.reload()
	time.Sleep(d)
	w.shards.Tick(time.Now().UnixMicro())
}

func (w *world) team(by grid.Caller) party.Party {
	return must(w, by, party.Get, &party.Request{Party: team})
}

func TestPartyGoesOnWithoutAwayMembers(t *testing.T) {
	inWorld(t, func(w *world) {
		ada, bo, late := w.connectResumable("ada"), w.connectResumable("bo"), w.connect("late")
		w.createParty(ada, true)
		for _, c := range []grid.Caller{bo, w.connect("cy"), w.connect("di")} {
			w.want("join", w.joinParty(c), fault.OK)
		}
		w.away(ada)
		w.pass(time.Second)
		page := must(w, backend, presence.List, &presence.ListRequest{Key: []byte(party.Key(team))})
		for _, m := range page.Members {
			w.want(m.Username+" is away", m.Away, m.Username == "ada")
		}
		w.want("the leader during a reload", w.team(bo).Leader, ada.Session)
		w.want("a newcomer during a reload", w.joinParty(late), fault.ResourceExhausted)
		w.pass(grid.PlaceHeld)
		w.want("the leader afterwards", w.team(bo).Leader, bo.Session)
		w.reload()
		w.back(&ada)
		w.want("the leader on her return", w.team(bo).Leader, ada.Session)

		w.away(ada)
		w.pass(2 * grid.PlaceHeld)
		must(w, bo, party.Promote, &party.MemberRequest{Party: team, Session: bo.Session})
		w.back(&ada)
		w.want("the leader after a promotion", w.team(bo).Leader, bo.Session)

		w.away(ada)
		w.pass(2 * grid.PlaceHeld)
		w.want("a newcomer", w.joinParty(late), fault.OK)
		w.want("members", len(w.team(bo).Members), 4)
		w.reload()
		w.back(&ada)
		why := &session.EndingRequest{Key: party.Key(team)}
		w.want("her ending", must(w, ada, session.GetEnding, why).Reason, "party.seat_taken")
		w.pass(11 * time.Minute)
		w.want("an old ending", try(w, ada, session.GetEnding, why), fault.NotFound)
	})
}

func TestAwayTicketIsPaused(t *testing.T) {
	for level, paused := range map[uint64]bool{4: false, 5: true} {
		inWorld(t, func(w *world) {
			w.shards.SetLevel(level)
			w.startMatcher()
			ada, bo := w.connectResumable("ada"), w.connect("bo")
			waits := func() bool { return must(w, bo, matchmaker.Get, &matchmaker.Request{}).Matched == nil }
			w.queue(ada)
			w.away(ada)
			w.queue(bo)
			w.want("bo waits", waits(), paused)
			w.back(&ada)
			time.Sleep(time.Second)
			w.want("bo waits after her return", waits(), false)
		})
	}
}

func TestLeadersOtherSessionLeads(t *testing.T) {
	inWorld(t, func(w *world) {
		old, bo, ada := w.connectResumable("ada"), w.connect("bo"), w.connectResumable("ada")
		w.createParty(old, true)
		w.joinParty(bo)
		w.joinParty(ada)
		w.away(old)
		w.pass(2 * grid.PlaceHeld)
		w.want("the leader", w.team(bo).Leader, ada.Session)
	})
}

func TestFullPartyWithThePropertyOfTheServersMarker(t *testing.T) {
	for _, neverAlone := range []bool{false, true} {
		inWorld(t, func(w *world) {
			w.startMatcher()
			ada, bo := w.connect("ada"), w.connect("bo")
			w.createParty(ada, true)
			w.joinParty(bo)
			ticket := matchmaker.Ticket{ID: ada.User, Min: 2, Max: 2, Properties: `{"throng.never_alone":1}`}
			must(w, ada, matchmaker.AddParty,
				&matchmaker.PartyRequest{Ticket: ticket, Party: team, NeverAlone: neverAlone})
			time.Sleep(time.Second)
			w.want("the party waits", must(w, ada, matchmaker.Get, &matchmaker.Request{}).Matched == nil, neverAlone)
		})
	}
}
