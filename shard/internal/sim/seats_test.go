package sim

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/shard/meta"
)

// TestSeatsOutlastAStop stops all nodes cleanly, for less and for much more than the sessions' grace period. Players
// who return soon afterwards must still have their seats, and the game must have their last inputs.
func TestSeatsOutlastAStop(t *testing.T) {
	parallel(t)
	// heldMax is the longest time for which a seat waits, once its player's session has expired.
	const heldMax = grace + roster.ReturnWait
	run := func(w *world) {
		guests := w.seatGuests(3)
		for _, downtime := range []time.Duration{grace / 4, 2 * heldMax, 15 * time.Minute} {
			if w.failed() != nil {
				return
			}
			w.log.Info("stop all nodes", "for", downtime)
			w.converse(guests, time.Second)
			guests[0].cut() // the slots learn of only this connection's end before the stop
			w.stopAll(downtime)
			w.awaitTicks()
			time.Sleep(between(w.chance(), 0, roster.ReturnWait/2))
			w.gather(guests)
			w.awaitInputs(guests)
		}

		// A hold that was left behind would run out now. So must the seat of a player who stays away.
		gone := guests[0]
		w.quiz.allowLeave(gone.user)
		w.stopAll(2 * heldMax)
		w.awaitTicks()
		w.gather(guests[1:])
		time.Sleep(grace + heldMax)
		w.awaitSeated(guests[1:])
	}
	for _, of := range []size{{1, 1}, {3, 1}} {
		t.Run(fmt.Sprint("nodes=", of.nodes), func(t *testing.T) {
			parallel(t)
			withCluster(t, of, run)
		})
	}
}

// TestInputsFollowAMovingMatch moves a match in each planned way, while a player on every node sends inputs. The game
// must get each input once and in order, and so must the players get its answers.
func TestInputsFollowAMovingMatch(t *testing.T) {
	parallel(t)
	run := func(w *world) {
		guests := w.seatGuests(quizSeats)
		for _, latency := range []time.Duration{time.Millisecond, 60 * time.Millisecond} {
			w.net.setWeather(0, latency)
			for _, move := range plannedMoves {
				w.moveQuiz(guests, move)
				w.awaitInputs(guests)
				w.gather(guests)
			}
		}
	}
	for _, isDurable := range []bool{false, true} {
		t.Run(fmt.Sprint("durable=", isDurable), func(t *testing.T) {
			parallel(t)
			const seeds = 4 // a tick only sometimes falls into the moment in which its slot is frozen
			inBubbles(t, seeds, func(t *testing.T, seed uint64) {
				runCluster(t, seed, size{quizSeats, 2}, func(w *world) {
					w.quiz.isDurable = isDurable
					run(w)
				})
			})
		})
	}
}

// TestSpectatorsSeeNothingPrivate lets a stranger and a former player watch a match that moves and crashes.
func TestSpectatorsSeeNothingPrivate(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 2}, func(w *world) {
		guests := w.seatGuests(quizSeats)
		if w.failed() != nil {
			return
		}
		former := guests[0]
		w.quiz.allowLeave(former.user)
		former.leave()
		w.awaitSeated(guests[1:])
		former.listen()
		stranger := w.newGuest(quizSeats)
		spectators := []*guest{former, stranger}
		for _, g := range spectators {
			g.watches = true
		}
		w.gather(spectators)

		// The last seat is still free.
		seated := append(slices.Clone(guests[1:]), w.newGuest(quizSeats+1))
		w.gather(seated)
		all := slices.Concat(seated, spectators)
		w.quiz.allowLoss()
		for _, move := range []quizMove{moveSlot, transferLeader, stopHost, crashHost} {
			w.moveQuiz(all, move)
			w.gather(all)
			w.awaitSeated(seated)
			w.awaitData(all)
		}
	})
}

// seatGuests starts the quiz. Each player connects to a node of their own, if there are enough.
func (w *world) seatGuests(count int) (all []*guest) {
	for n := range count {
		g := w.newGuest(n)
		g.home = w.nodes[n%len(w.nodes)]
		g.atGateway = g.checkAnswer
		all = append(all, g)
	}
	w.gather(all)
	w.awaitSeated(all)
	return all
}

// gather brings the guests to the quiz, or back to it.
func (w *world) gather(all []*guest) {
	for _, g := range all {
		w.await(healWithin, g.absence)
	}
}

// awaitSeated waits until the game has exactly these players.
func (w *world) awaitSeated(all []*guest) {
	w.await(healWithin, func() string {
		_, state := w.quiz.latest()
		isMissing := func(g *guest) bool { return !state.Seated[g.user.String()] }
		if len(state.Seated) != len(all) || slices.ContainsFunc(all, isMissing) {
			return fmt.Sprintf("the quiz has the players %v, want %d", state.Seated, len(all))
		}
		return ""
	})
}

// awaitTicks waits until the quiz runs.
func (w *world) awaitTicks() {
	_, before := w.quiz.latest()
	w.await(settleWithin, func() string {
		if _, now := w.quiz.latest(); now.Ticks == before.Ticks {
			return "the quiz does not run"
		}
		return ""
	})
}

// awaitInputs waits until the game has all inputs. No newer one is sent meanwhile, which might push them along.
func (w *world) awaitInputs(all []*guest) {
	w.await(healWithin, func() string {
		_, state := w.quiz.latest()
		for _, g := range all {
			if heard := state.Heard[g.user.String()]; heard != g.sent {
				return fmt.Sprintf("the match has got %d of the %d inputs of %v", heard, g.sent, g.user)
			}
		}
		return ""
	})
}

// awaitData waits for new frames, and for the players' private data. That shows that a leak would be noticed.
func (w *world) awaitData(all []*guest) {
	for _, g := range all {
		g.listen()
		g.publicFrames = 0
		g.privateFrames = 0
		g.privateMessages = 0
	}
	w.await(healWithin, func() string {
		w.converse(all, 200*time.Millisecond)
		for _, g := range all {
			hasPrivateData := g.privateFrames > 0 && g.privateMessages > 0
			missesPrivateData := !g.watches && !hasPrivateData
			if g.publicFrames == 0 || missesPrivateData {
				return fmt.Sprintf("%v has got %d frames, %d with a private part, and %d private messages",
					g.user, g.publicFrames, g.privateFrames, g.privateMessages)
			}
		}
		return ""
	})
}

// talk sends inputs while a condition holds.
func (g *guest) talk(goesOn func() bool) {
	for goesOn() && g.w.failed() == nil {
		g.speak()
		time.Sleep(between(g.rand, 0, 40*time.Millisecond))
		g.listen()
	}
}

// converse lets all guests send inputs for a while.
func (w *world) converse(all []*guest, d time.Duration) {
	until := time.Now().Add(d)
	var talkers sync.WaitGroup
	for _, g := range all {
		talkers.Go(func() { g.talk(func() bool { return time.Now().Before(until) }) })
	}
	talkers.Wait()
}

// stopAll stops all nodes cleanly, and starts them again after the downtime.
func (w *world) stopAll(downtime time.Duration) {
	w.staysDown.Store(true)
	for _, n := range w.nodes {
		if l := n.gateway(); l != nil {
			n.stop(l)
		}
	}
	w.background.Wait()
	time.Sleep(downtime)
	w.staysDown.Store(false)
	for _, n := range w.nodes {
		n.start()
	}
}

// quizMove takes the quiz's slot from its host, and waits for that.
type quizMove func(w *world, host *node, s grid.Slot)

var plannedMoves = []quizMove{moveSlot, transferLeader, drainHost, stopHost}

// moveQuiz runs a move while the guests send inputs. Some fall silent during the move, and the others after it.
func (w *world) moveQuiz(all []*guest, move quizMove) {
	w.await(settleWithin, w.unsettled)
	w.awaitTicks()
	if w.failed() != nil {
		return
	}
	const lead = 500 * time.Millisecond
	moved := make(chan struct{})
	var talkers sync.WaitGroup
	for _, g := range all {
		silentAt := time.Now().Add(time.Hour)
		if g.rand.IntN(3) == 0 {
			silentAt = time.Now().Add(lead + between(g.rand, 0, 200*time.Millisecond))
		}
		talkers.Go(func() {
			g.talk(func() bool {
				select {
				case <-moved:
					return false
				default:
					return time.Now().Before(silentAt)
				}
			})
		})
	}
	time.Sleep(lead + between(w.chance(), 0, time.Second/quizRate))
	host, _ := w.quiz.latest()
	move(w, host, grid.SlotOf(match.Key(all[0].match)))
	time.Sleep(lead)
	close(moved)
	talkers.Wait()
	w.await(settleWithin, w.unsettled)
}

// moveSlot leaves the match on its node if that leads both shards.
func moveSlot(w *world, host *node, s grid.Slot) {
	at, _ := host.running()
	to := 1 - w.topology().Table.Shard(s)
	w.log.Info("move the quiz's slot", "to", to)
	w.reshard(at, w.topology(), meta.ReshardRequest{Slots: []grid.Slot{s}, To: to})
	w.await(settleWithin, func() string {
		if w.topology().Table.Shard(s) != to {
			return "the quiz's slot has not moved"
		}
		return ""
	})
	w.awaitTicks()
}

func transferLeader(w *world, host *node, s grid.Slot) {
	at, _ := host.running()
	w.log.Info("transfer the quiz's leader", "node", host.index)
	if group := at.Shards.Group(at.Shards.ShardOf(s)); group != nil {
		_ = group.Raft().LeadershipTransfer().Error() // the cluster may have begun a transfer of its own
	}
	w.awaitTicks()
}

func drainHost(w *world, host *node, _ grid.Slot) {
	at, _ := host.running()
	w.log.Info("drain the quiz's host", "node", host.index)
	w.order(at, &meta.Drain{Number: at.Cluster.Number()})
	w.await(settleWithin, func() string {
		if now, _ := w.quiz.latest(); now == host {
			return fmt.Sprintf("the quiz still runs on node %d", host.index)
		}
		return ""
	})
	w.order(at, &meta.Drain{Number: at.Cluster.Number(), Undo: true})
}

func stopHost(w *world, host *node, _ grid.Slot) {
	w.log.Info("stop the quiz's host", "node", host.index)
	stopping := host.process()
	host.stop(stopping)
	<-stopping.ctx.Done()
	w.awaitTicks()
}

func crashHost(w *world, host *node, _ grid.Slot) {
	_, life := host.running()
	host.crash(life)
	w.awaitTicks()
}
