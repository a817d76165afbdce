package broadcast

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// A member of a match receives exactly the messages before its removal, wherever they are waiting at that moment.
func TestRemovalFollowsEarlierMessages(t *testing.T) {
	for seed := range uint64(300) {
		synctest.Test(t, func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			a := newAudience(t, 2)
			defer a.close()
			for i := range 4 {
				a.connect(a.loops[i%2], 0, matchStream)
			}
			removedAt := map[*client]int{}
			for _, c := range a.clients {
				a.churn(r)
				a.fan.HandlePushes(a.entry(matchStream, 0))
				removedAt[c] = a.published[matchStream]
				a.fan.HandlePushes(c.removal(r))
			}
			a.churn(r)
			for i := range 100 {
				time.Sleep(pauseMax)
				a.turn(a.loops[i%2])
			}
			for c, want := range removedAt {
				if got := c.streams[matchStream].heard; got != want {
					t.Errorf("seed %d: session %d got messages up to %d, want %d", seed, c.k.Session, got, want)
				}
			}
		})
	}
}

// churn publishes a few messages, and lets the loops run at random moments.
func (a *audience) churn(r *rand.Rand) {
	for range r.IntN(8) {
		switch r.IntN(5) {
		case 0:
			a.fan.HandlePushes(a.entry(0, 0))
		case 1:
			a.fan.HandlePushes(a.entry(matchStream, r.IntN(20_000)))
		case 2:
			only := grid.Only(nil, a.clients[r.IntN(len(a.clients))].k.Session)
			a.chosen[message{matchStream, a.published[matchStream]}] = only
			e := a.entry(matchStream, 0)
			e.Select(only)
			a.fan.HandlePushes(e)
		case 3:
			time.Sleep(patience)
			synctest.Wait()
		default:
			a.turn(a.loops[r.IntN(len(a.loops))])
		}
	}
}

// removal returns one of the two pushes that remove c from the match.
func (c *client) removal(r *rand.Rand) *grid.Effects {
	e := new(grid.Effects)
	to := grid.Address{Origin: c.fan.origin, Conn: c.k.Number(), Session: c.k.Session}
	key := streamKey(matchStream)
	if r.IntN(2) == 0 {
		e.Push(to, session.KindRefused, session.AppendRemoval(e.Begin(), key))
	} else {
		body := grid.AppendStream(pack.AppendArray(e.Begin(), 2), key)
		e.Push(to, session.KindMoved, pack.AppendBool(body, false))
	}
	return e
}
