package play_test

import (
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
)

var team = grid.ID{7}

func (w *world) createParty(c grid.Caller, open bool) {
	must(w, c, party.Create, &party.SettingsRequest{Party: team, Open: open, Size: 4})
}

func (w *world) joinParty(c grid.Caller) fault.Code {
	return try(w, c, party.Join, &party.Request{Party: team})
}

func (w *world) joinMatch(c grid.Caller, id grid.ID) fault.Code {
	return try(w, c, session.Enter, &session.TrackRequest{Key: string(match.Key(id))})
}

func (w *world) block(by, other grid.Caller) {
	must(w, by, friend.Block, &friend.ChangeRequest{Users: []grid.ID{other.User}})
}

// TestBlockKeepsOutOnlyNewcomers checks that a blocked player can rejoin a match or party after a disconnect, but not
// after being removed.
func TestBlockKeepsOutOnlyNewcomers(t *testing.T) {
	for level, returning := range map[uint64]fault.Code{2: fault.PermissionDenied, 3: fault.OK} {
		inWorld(t, func(w *world) {
			w.shards.SetLevel(level)
			ada, bo, cy := w.connect("ada"), w.connect("bo"), w.connect("cy")
			duel := match.NewID(match.Relayed, grid.ID{1})
			joins := func(what string, c grid.Caller, want fault.Code) {
				w.want(what+", match", w.joinMatch(c, duel), want)
				w.want(what+", party", w.joinParty(c), want)
			}
			w.createParty(ada, true)
			joins("ada", ada, fault.OK)
			joins("bo", bo, fault.OK)
			w.block(ada, bo)
			w.block(ada, cy)
			joins("a newcomer", cy, fault.PermissionDenied)
			joins("a repeated join", bo, fault.OK)
			must(w, bo, session.End, &session.EndRequest{})
			w.reload()
			bo = w.connect("bo")
			joins("after a disconnect", bo, returning)
			try(w, ada, party.Remove, &party.MemberRequest{Party: team, Session: bo.Session})
			must(w, bo, session.Untrack, &session.UntrackRequest{Key: string(match.Key(duel))})
			joins("after leaving", bo, fault.PermissionDenied)
		})
	}
}

func TestBlockAfterMatchmaking(t *testing.T) {
	inWorld(t, func(w *world) {
		w.startMatcher()
		ada, bo := w.connect("ada"), w.connect("bo")
		w.queue(ada)
		w.queue(bo)
		id := must(w, bo, matchmaker.Get, &matchmaker.Request{}).Matched.Match
		must(w, bo, matchmaker.Confirm, &matchmaker.TicketRequest{Ticket: bo.User})
		w.reload()
		w.block(ada, bo)
		w.want("ada", w.joinMatch(ada, id), fault.OK)
		w.want("bo", w.joinMatch(bo, id), fault.OK)
	})
}

// release applies a request from c's gateway that reports another gateway as failed.
func (w *world) release(c grid.Caller, sent int64, failed grid.Origin) {
	w.shards.Command(w, grid.SlotOf(c.User[:]), session.KindRelease, &session.ReleaseRequest{
		User: c.User, Origin: c.Origin, Conn: c.Conn, Sent: sent, Exited: grid.Fences{failed + 1}, Grace: 60e6})
}

// TestLateReleaseFromIsolatedNode covers a player who moved from the isolated node 3 to node 2. Node 3 considered node
// 2 failed, and its request arrives when the partition heals. The player must stay in the party.
func TestLateReleaseFromIsolatedNode(t *testing.T) {
	secret := session.Secret{1}
	for name, move := range map[string]func(*world) (abandoned, current grid.Caller, sent int64){
		"resumed session": func(w *world) (grid.Caller, grid.Caller, int64) {
			abandoned := w.connectAt("ada", 3, secret)
			c := abandoned
			c.Origin = grid.OriginOf(2, 1)
			w.shards.Command(w, grid.SlotOf(c.User[:]), session.KindResume, &session.ResumeRequest{User: c.User,
				Session: c.Session, Origin: c.Origin, Conn: c.Conn, Secret: secret, Next: session.Secret{2}})
			return abandoned, c, math.MaxInt64
		},
		"new session": func(w *world) (grid.Caller, grid.Caller, int64) {
			return w.connectAt("ada", 3, secret), w.connectAt("ada", 2, secret), math.MaxInt64
		},
		"abandoned login arrives late too": func(w *world) (grid.Caller, grid.Caller, int64) {
			c := w.connectAt("ada", 2, secret)
			return w.connectAt("ada", 3, secret), c, c.Session.Opened() - 1
		},
	} {
		inWorld(t, func(w *world) {
			bob := w.connect("bob")
			w.createParty(bob, true)
			abandoned, current, sent := move(w)
			w.want(name+": join", w.joinParty(current), fault.OK)
			w.release(abandoned, sent, current.Origin)
			w.want(name+": members", len(must(w, bob, party.Get, &party.Request{Party: team}).Members), 2)
		})
	}
}

// TestRelease checks that sockets which were connected to a lost node are removed from their parties and lose their
// matchmaker tickets. A resumable session is only away.
func TestRelease(t *testing.T) {
	inWorld(t, func(w *world) {
		lost, resumable := w.connectAt("ada", 2, session.Secret{}), w.connectAt("ada", 2, session.Secret{1})
		healthy := w.connect("ada")
		w.createParty(lost, true)
		w.joinParty(healthy)
		w.joinParty(resumable)
		w.queue(lost)
		w.release(healthy, healthy.Session.Opened(), lost.Origin)
		p := must(w, healthy, party.Get, &party.Request{Party: team})
		w.want("members", len(p.Members), 2)
		w.want("away members", len(p.Away), 1)
		w.want("sessions", len(must(w, backend, session.List, &session.ListRequest{User: lost.User}).Sessions), 2)
		w.want("leader", p.Leader, healthy.Session)
		w.want("tickets", must(w, healthy, matchmaker.GetStats, &matchmaker.Request{}).Tickets, 0)
	})
}

// TestReleaseAfterDeath covers a resumable session whose node was declared dead. It may belong to another device, so
// it keeps its seat until a new session joins that party.
func TestReleaseAfterDeath(t *testing.T) {
	inWorld(t, func(w *world) {
		bob, old := w.connect("bob"), w.connectAt("ada", 2, session.Secret{1})
		w.createParty(bob, true)
		w.joinParty(old)
		w.queue(old)
		w.shards.Command(w, grid.SlotOf(old.User[:]), session.KindDetach, // as the sweep after a death does
			&session.DetachRequest{User: old.User, Origin: old.Origin, Conn: old.Conn, Grace: 60e6})
		w.shards.Fence(old.Origin)
		check := func(members, tickets int) {
			w.want("members", len(must(w, bob, party.Get, &party.Request{Party: team}).Members), members)
			w.want("tickets", must(w, bob, matchmaker.GetStats, &matchmaker.Request{}).Tickets, tickets)
		}
		check(2, 1)
		ada := w.connect("ada")
		check(2, 1)
		w.want("join", w.joinParty(ada), fault.OK)
		check(2, 1)
	})
}

// TestRacingJoins checks that exactly three concurrent joins succeed for a party, group or tournament that has room for
// three.
func TestRacingJoins(t *testing.T) {
	inWorld(t, func(w *world) {
		ada := w.connect("ada")
		w.createParty(ada, true)
		guild := must(w, ada, group.Create, &group.CreateRequest{Name: "Owls", Open: true, Most: 4}).Group.ID
		must(w, backend, leaderboard.Create, &leaderboard.CreateRequest{Board: "cup",
			Tournament: &leaderboard.Rules{Duration: 60, MaxSize: 3, JoinRequired: true}})
		var joined [3]atomic.Int32
		var all sync.WaitGroup
		start := make(chan struct{})
		for i := range 12 {
			c := w.connect(fmt.Sprint("racer", i))
			all.Go(func() {
				<-start
				for n, code := range []fault.Code{w.joinParty(c),
					try(w, c, group.Join, &group.OneRequest{Group: guild}),
					try(w, c, leaderboard.Join, &leaderboard.JoinRequest{Board: "cup"})} {
					if code == fault.OK {
						joined[n].Add(1)
					}
				}
			})
		}
		close(start)
		all.Wait()
		w.want("joined", fmt.Sprint(joined[0].Load(), joined[1].Load(), joined[2].Load()), "3 3 3")
	})
}
