package node

import (
	"fmt"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/client"
)

// scatteredMatch starts a match whose players are on consecutive nodes. The server places an authoritative one. A
// relayed one gets a slot of the first node, because so few random ids would not spread evenly.
func scatteredMatch(t *testing.T, c *moveCluster, first, size int, relayed bool) (all []*client.Match) {
	id := c.relayedOn(first)
	o := client.PlayOptions{NewCode: true}
	for i := range size {
		p := c.dial(t, first+i, client.Options{})
		if relayed {
			all = append(all, join(t, p, id))
			continue
		}
		m, err := p.Play(t.Context(), "counter", o)
		program.Must(t, err)
		o = client.PlayOptions{Code: m.Code()}
		all = append(all, m)
	}
	return all
}

func TestMatchDataStaysOnOneNode(t *testing.T) {
	const matchesPerNode, playersPerMatch, inputsPerPlayer = 4, 3, 100
	for _, size := range []int{3, 6, 12} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			c := startMoveCluster(t, size)
			var seats []*client.Match
			ids := map[grid.ID]bool{}
			for i := range matchesPerNode * size {
				relayed := i/size%2 == 0
				seats = append(seats, scatteredMatch(t, c, i%size, playersPerMatch, relayed)...)
				ids[seats[len(seats)-1].ID()] = true
			}
			for id := range ids {
				program.Await(t, "the players follow their match", func() error { return c.gathered(id) })
			}

			before := c.forwarded()
			var senders sync.WaitGroup
			for _, m := range seats {
				senders.Go(func() {
					for range inputsPerPlayer {
						if err := m.SendMessage(t.Context(), "add", 1); err != nil {
							t.Error(err)
							return
						}
					}
				})
			}
			senders.Wait()
			messages := c.forwarded() - before
			for id := range ids {
				if c.gathered(id) != nil { // its inputs may have gone to a remote host, which is not counted above
					messages += playersPerMatch * inputsPerPlayer
				}
			}
			perInput := float64(messages) / float64(len(seats)*inputsPerPlayer)
			t.Logf("%.3f messages between nodes for each input", perInput)
			if perInput >= 0.2 {
				t.Error("want under 0.2")
			}
			for i, n := range c.nodes {
				if players, share := n.sessions(), len(seats)/size; 2*players > 3*share {
					t.Errorf("node %d has %d players, but its share is %d", i+1, players, share)
				}
			}
		})
	}
}
