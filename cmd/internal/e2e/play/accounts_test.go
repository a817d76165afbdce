package play_test

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
)

// TestRenameReachesTickets checks that matchmaker tickets pick up a new username. One player is renamed while her
// ticket is queued, and another while his ticket is still being added.
func TestRenameReachesTickets(t *testing.T) {
	for level, want := range map[uint64]string{2: "map[ada:true bo:true]", 3: "map[ada2:true bo2:true]"} {
		inWorld(t, func(w *world) {
			w.shards.SetLevel(level)
			seen := w.startMatcher()
			ada, bo := w.connect("ada"), w.connect("bo")
			w.queue(ada)
			w.check(w.accounts.Rename(w.Context(), ada.User, "ada2"))
			w.check(w.accounts.Rename(w.Context(), bo.User, "bo2"))
			w.queue(bo)
			w.reload()
			announced := map[string]bool{}
			for _, e := range must(w, bo, matchmaker.Get, &matchmaker.Request{}).Matched.Entrants {
				announced[e.Members[0].Username] = true
			}
			w.want("announced", announced, want)
			w.want("seen by the hook", seen, want)
		})
	}
}

func TestPartyRequestFollowsTheAccount(t *testing.T) {
	inWorld(t, func(w *world) {
		ada, bo := w.connect("ada"), w.connect("bo")
		requests := func() []party.Member { return must(w, ada, party.Get, &party.Request{Party: team}).Requests }
		w.createParty(ada, false)
		w.joinParty(bo)
		w.reload()
		w.check(w.accounts.Rename(w.Context(), bo.User, "bo2"))
		w.want("after a rename", requests()[0].Username, "bo2")
		w.check(w.accounts.Ban(w.Context(), bo.User, true))
		w.want("after a ban", len(requests()), 0)
	})
}

// TestHeirOfAGroup checks which member becomes a group's next superadmin. Each case lists the members in the order in
// which they joined, and + marks an existing superadmin.
func TestHeirOfAGroup(t *testing.T) {
	for _, c := range []struct{ members, want []string }{
		{[]string{"banned", "shadowed", "honest"}, []string{"honest"}},
		{[]string{"banned", "shadowed"}, []string{"shadowed"}},
		{[]string{"banned"}, []string{"banned"}},
		{[]string{"banned+", "honest"}, []string{"banned+", "honest"}},
		{[]string{"honest", "other+"}, []string{"other+"}},
	} {
		inWorld(t, func(w *world) {
			founder, names := w.connect("founder"), map[grid.ID]string{}
			id := must(w, founder, group.Create, &group.CreateRequest{Name: "Owls", Open: true}).Group.ID
			for _, name := range c.members {
				time.Sleep(time.Second)
				m := w.connect(name)
				must(w, m, group.Join, &group.OneRequest{Group: id})
				if names[m.User] = name; name[len(name)-1] == '+' {
					must(w, founder, group.Rank,
						&group.RankRequest{Group: id, Users: []grid.ID{m.User}, State: group.Superadmin})
				}
				w.check(w.accounts.Ban(w.Context(), m.User, name[0] == 'b'))
				w.check(w.accounts.Shadow(w.Context(), m.User, name[0] == 's'))
			}
			must(w, founder, account.Delete, &account.DeleteRequest{})
			var got []string
			leaders := must(w, backend, group.ListMembers, &group.MembersRequest{Group: id, State: group.Superadmin})
			for _, m := range leaders.Members {
				got = append(got, names[m.User])
			}
			w.want("superadmins", got, c.want)
		})
	}
}
