package sim

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
)

// One player is shadow-banned before their first session. On every node, their messages and scores must be visible only
// to them.

// shadowed is the number of the shadow-banned player, who is in all rooms except the direct chat.
const shadowed = players - 1

// shadow applies the shadow ban if p is the chosen player.
func (p *player) shadow(accounts *account.Client) error {
	if p.number != shadowed {
		return nil
	}
	return accounts.Shadow(context.Background(), p.user, true)
}

// seen fails if p receives a message from another, shadow-banned player.
func (p *player) seen(m *chat.Message) {
	other := p.w.players[shadowed]
	if p == other || m.Note != 0 { // system messages about group joins are public
		return
	}
	p.w.failIf(m.Shadowed || m.Sender == other.user || strings.HasPrefix(m.Content, other.user.String()),
		"%v is given %+v of a player who is shadow-banned", p.user, m)
}

// score makes the shadow-banned player submit or read a score. Other players check that they cannot see that score.
func (p *player) score() {
	board := boards[0].Board // this board keeps the latest score
	if p.number == shadowed && p.rand.IntN(2) == 0 {
		p.scored++
		a, fate := p.write(leaderboard.KindSubmit, &leaderboard.SubmitRequest{Board: board, Score: p.scored})
		p.w.log.Debug("hidden score", "score", p.scored, "done", fate == done, "unknown", fate == unknown)
		switch {
		case fate == unknown:
			p.scores = append(p.scores, p.scored)
		case fate == done:
			p.w.failIf(a.status != 0, "submit: status %d %q", a.status, a.body)
			p.scores = []int64{p.scored}
			p.recorded = true
		}
		return
	}
	owner := p.w.players[shadowed]
	reply, ok := p.read([]grid.Level{grid.Leader, grid.Linearizable}[p.rand.IntN(2)], leaderboard.KindOwners,
		&leaderboard.OwnersRequest{Board: board, Owners: []grid.ID{owner.user}})
	if !ok {
		return
	}
	in := pack.NewCursor(reply)
	page, err := leaderboard.DecodePageReply(&in)
	p.w.failIf(err != nil, "decode a record: %v", err)
	if p != owner {
		p.w.failIf(len(page.Records) > 0, "%v sees %+v of a player who is shadow-banned", p.user, page.Records)
		p.w.count("looks for a score that is hidden", 1)
		return
	}
	p.w.count("scores that are for their owner alone", len(page.Records))
	none := len(page.Records) == 0 && !p.recorded
	p.w.failIf(!none && (len(page.Records) != 1 || !slices.Contains(p.scores, page.Records[0].Score)),
		"who is shadow-banned sees the own record as %+v, possible are %v", page.Records, p.scores)
}

// compareViews compares a room's history as seen by the shadow-banned player and by the other players. The two must be
// equal, except that the others see placeholders for the banned player's messages.
func (w *world) compareViews(n int, others, own []chat.Message) {
	w.failIf(len(others) != len(own), "room %d has %d messages, and for who is shadow-banned %d", n, len(others),
		len(own))
	for i := range min(len(others), len(own)) {
		want, got := own[i], others[i]
		if want.Sender == w.players[shadowed].user && want.Note == 0 {
			want = chat.Message{Seq: want.Seq, Time: want.Time, Removed: true}
			w.count("messages that are hidden", 1)
		}
		got.Revision, want.Revision = 0, 0
		w.failIf(fmt.Sprint(got) != fmt.Sprint(want), "room %d has %+v, want %+v", n, got, want)
	}
}
