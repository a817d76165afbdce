package cluster_test

import (
	"fmt"
	"path/filepath"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/client"
)

// TestClusterCommand runs 'throng cluster' with its own database, and connects players to nodes 1 and 3. It kills each
// node in turn, using the kill command from the output, and waits for the restart. Chat, presence and a board must work
// throughout.
func TestClusterCommand(t *testing.T) {
	t.Parallel()
	dir, port := filepath.Join(t.TempDir(), "it's mine"), freePortRange(t, 3)
	t.Run("nodes are killed", func(t *testing.T) {
		c := startLocalCluster(t, dir, port)
		f := meet(t, c)
		for number := 1; number <= 3; number++ {
			f.play(3)
			leave := c.visit(number%3 + 1)
			c.kill(number)
			f.play(10)
			leave()
			f.check()
			c.revived(number)
		}
		f.play(3)
		f.check()
		_, err := f.both[0].player.WriteObjects(t.Context(),
			storage.Object{Collection: "saves", Key: "hero", Value: `{"level":7}`})
		program.Must(t, err)
	})
	t.Run("the cluster goes on elsewhere", func(t *testing.T) {
		port = freePortRange(t, 3)
		c := startLocalCluster(t, dir, port)
		backend := c.dial(2, client.ServerKey(c.key()))
		info, err := backend.BoardInfo(t.Context(), leaderboard.InfoRequest{Board: "tower"})
		if err != nil || info.Records != 2 {
			t.Errorf("after a restart the board has %+v, %v", info, err)
		}
		player := c.dial(2, client.Custom("player-1"))
		saves, err := player.ReadObjects(t.Context(),
			storage.ObjectID{Collection: "saves", Key: "hero", Owner: player.User()})
		if err != nil || len(saves) != 1 || saves[0].Value != `{"level":7}` {
			t.Errorf("after a restart what a player saved is %+v, %v", saves, err)
		}
		playTogether(t, c)
		seen := program.Scrape(t, process.Row(3, port)[1].HTTP)
		seen.Documented(t, false)
		for _, node := range []string{"1", "3"} {
			if seen.Values[`throng_peer_up{node="`+node+`"}`] != 1 ||
				seen.Values[`throng_peer_received_bytes_total{node="`+node+`"}`] == 0 {
				t.Errorf("node 2 does not say that it hears of node %s", node)
			}
		}
	})
}

// friends tracks the messages and scores of two test players who share a chat room.
type friends struct {
	t      *testing.T
	both   [2]*roommate
	scores int64 // number of scores that each player has submitted
}

type roommate struct {
	player *client.Client
	room   *client.Room
	said   []string // messages that this player sent and the server acknowledged
	heard  []string
}

func meet(t *testing.T, c *localCluster) *friends {
	t.Helper()
	backend := c.dial(2, client.ServerKey(c.key()))
	_, err := backend.CreateBoard(t.Context(), leaderboard.CreateRequest{Board: "tower"})
	if err != nil {
		t.Fatal(err)
	}
	f := &friends{t: t}
	for i, node := range []int{1, 3} {
		a := &roommate{player: c.dial(node, client.Custom(fmt.Sprintf("player-%d", node)))}
		if a.room, err = a.player.Join(t.Context(), "tavern", client.JoinOptions{}); err != nil {
			t.Fatal(err)
		}
		f.both[i] = a
	}
	return f
}

// play makes both players concurrently send n messages and n scores, and receive all messages.
func (f *friends) play(n int) {
	f.t.Helper()
	before := f.scores
	f.scores += int64(n)
	each := func(do func(a *roommate) error) {
		f.t.Helper()
		errs := make([]error, len(f.both))
		var wg sync.WaitGroup
		for i, a := range f.both {
			wg.Go(func() { errs[i] = do(a) })
		}
		wg.Wait()
		for i, err := range errs {
			if err != nil {
				f.t.Fatalf("player %d: %v", i+1, err)
			}
		}
	}
	each(func(a *roommate) error {
		for score := before + 1; score <= f.scores; score++ {
			text := fmt.Sprintf("%s has %d", a.player.User(), score)
			if _, err := a.room.Send(f.t.Context(), text); err != nil {
				return err
			}
			a.said = append(a.said, text)
			_, err := a.player.Submit(f.t.Context(), leaderboard.SubmitRequest{Board: "tower", Score: score})
			if err != nil {
				return err
			}
		}
		return nil
	})
	each(func(a *roommate) error {
		for len(a.heard) < int(2*f.scores) {
			e, err := a.room.Next(f.t.Context())
			switch {
			case client.Retryable(err):
			case err != nil:
				return err
			case e.Kind == client.MessagesGone:
				return fmt.Errorf("%d messages are gone", e.Gone)
			case e.Kind == client.PresenceChanged && e.Presence.Leaves > 0:
				return fmt.Errorf("somebody left: %+v", e.Presence)
			case e.Kind == client.MessageSent:
				a.heard = append(a.heard, e.Message.Content)
			}
		}
		return nil
	})
}

// check verifies that both players see the same complete messages and scores.
func (f *friends) check() {
	f.t.Helper()
	times := map[string]int{}
	for i, text := range f.both[0].heard {
		if times[text]++; f.both[1].heard[i] != text {
			f.t.Errorf("message %d is %q for one and %q for the other", i+1, text, f.both[1].heard[i])
		}
	}
	for _, a := range f.both {
		for _, text := range a.said {
			if times[text] != 1 {
				f.t.Errorf("%q was acknowledged, and heard %d times", text, times[text])
			}
		}
		list, err := a.room.Presences(f.t.Context(), 0, 10)
		here := map[grid.ID]bool{}
		for _, m := range list.Members {
			here[m.User] = true
		}
		if err != nil || len(list.Members) != 2 || !here[f.both[0].player.User()] || !here[f.both[1].player.User()] {
			f.t.Errorf("one sees %+v present, %v", list, err)
		}
		page, err := a.player.Page(f.t.Context(), leaderboard.PageRequest{Board: "tower", Rank: 1, Limit: 10})
		if r := page.Records; err != nil || len(r) != 2 || r[0].Score != f.scores || r[1].Score != f.scores {
			f.t.Errorf("one sees the board as %+v, %v; want two of %d", page, err, f.scores)
		}
	}
}
