package authoritative_test

import (
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/presence"
)

func inputOf(c grid.Caller, id grid.ID, data string) []byte {
	e := match.DataEvent{Kind: grid.StreamMatch, ID: id, Session: c.Session, Sender: c.User, Data: []byte(data)}
	return e.Append(nil)
}

// said waits for a while, and returns what the handler has sent for the inputs "say …".
func (w *world) said(wait time.Duration) (all []string) {
	time.Sleep(wait)
	for push := range strings.SplitSeq(w.pushed.take(), "; ") {
		if text, found := strings.CutPrefix(push, "7 "); found {
			all = append(all, strings.TrimSuffix(text, " <nil>"))
		}
	}
	return all
}

func TestInputsOfAStoppedNodeMoveWithTheirMatch(t *testing.T) {
	inWorld(t, func(w *world) {
		const stopped = 3
		id := w.create("saved")
		ann := w.joined("ann", id)
		w.hosts[1].Take(stopped, append([]byte{authoritative.TellData}, inputOf(ann, id, "say first")...), nil)
		w.lead(2)
		w.lead(1)
		w.send(ann, id, "say second")
		w.wantText(w.said(time.Second), "[first second]")
	})
}

func TestHeldMessagesMoveWithADurableMatch(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann := w.seatedDealer("dealer durable")
		w.send(ann, id, "wait")
		time.Sleep(time.Millisecond)
		w.send(ann, id, "say first")
		w.send(ann, id, "wait")
		time.Sleep(1500 * time.Millisecond) // into the second tick
		w.lead(2)
		w.send(ann, id, "say second")
		w.wantText(w.said(5*time.Second), "[first second]")
	})
}

// One event loop may notice the next host while another still has inputs for the previous one.
func TestADetourWaitsForOtherEventLoops(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("saved")
		ann := w.joined("ann", id)
		w.send(ann, id, "say first")
		w.wantText(w.said(time.Second), "[first]")

		slow := w.hosts[2].NewSender()
		slow.Send(grid.SlotOf(match.Key(id)), inputOf(ann, id, "say second"))
		w.lead(2)
		w.send(w.joined("bob", id), id, "say third")
		time.Sleep(time.Second)
		slow.Flush()
		w.wantText(w.said(time.Second), "[second third]")
	})
}

func TestTheNextHostWaitsForEarlierMessages(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("saved")
		ann := w.joined("ann", id)
		w.send(ann, id, "say first")
		w.wantText(w.said(time.Second), "[first]")

		const linkDelay = 250 * time.Millisecond
		w.pushDelay.Store(int64(linkDelay))
		w.lead(2)
		w.send(ann, id, "say second")
		w.wantText(w.said(linkDelay-time.Millisecond), "[]")
		w.wantText(w.said(time.Second), "[second]")
	})
}

func TestTheNextHostWaitsForANodeThatAPlayerMovesTo(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("saved")
		ann := w.joined("ann", id)
		w.isTapped.Store(true)
		w.send(ann, id, "say first")
		w.wantText(w.said(time.Second), "[first]")

		w.lead(2)
		w.send(ann, id, "say second")
		w.wantText(w.said(tapDelay-time.Millisecond), "[]")
		w.wantText(w.said(time.Second), "[second]")
	})
}

func TestLastMessagesOfADurableMatchSurviveAMove(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann := w.seatedDealer("dealer durable")
		w.send(ann, id, "wait")
		time.Sleep(time.Millisecond)
		w.send(ann, id, "say winner")
		w.send(ann, id, "end slowly")
		time.Sleep(1500 * time.Millisecond) // into the last tick
		w.lead(2)
		w.wantText(w.said(5*time.Second), "[winner]")
	})
}

// The nodes stop without a chance to hand the match over, or to store it in Close.
func TestSaveWaitsForAPausedMatch(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("saved")
		ann := w.joined("ann", id)
		w.send(ann, id, "first") // later inputs go straight to the match's queue
		time.Sleep(2 * time.Second)
		w.lacksLease.Store(true)
		w.send(ann, id, "last")
		time.AfterFunc(time.Second, func() { w.lacksLease.Store(false) })
		w.hosts[1].Save(w.Context(), []uint32{1, 2})

		w.dead.Store(1)
		w.lead(2)
		if got, err := w.signal(id, ""); !strings.HasSuffix(got, "count 2") {
			w.Errorf("the match resumes with %q, %v", got, err)
		}
	})
}

func TestTimersStandStillAfterSave(t *testing.T) {
	for _, module := range []string{"dealer", "dealer durable"} {
		inWorld(t, func(w *world) {
			const downtime = 20 * time.Second
			id, ann := w.seatedDealer(module)
			w.hosts[1].Save(w.Context(), []uint32{1, 2})
			w.lacksLease.Store(true)
			time.Sleep(downtime)

			w.dead.Store(1)
			w.lacksLease.Store(false)
			w.lead(2)
			w.send(ann, id, "say back")
			w.wantText(w.said(3*time.Second), "[back]")
			if passed := time.Duration(w.passed.Load()); passed >= downtime {
				w.Errorf("%s: %v have passed in the game", module, passed)
			}
		})
	}
}

func TestARemovalWaitsForEarlierMessages(t *testing.T) {
	for _, removal := range []string{"kick", "end"} {
		inWorld(t, func(w *world) {
			const linkDelay = 250 * time.Millisecond
			id := w.create("saved")
			ann := w.joined("ann", id)
			isOnStream := func() bool {
				request := &presence.ListRequest{Key: match.Key(id)}
				page, err := call.Do(w.Context(), w.calls, backend, presence.List, request)
				return err == nil && len(page.Members) > 0
			}
			w.pushDelay.Store(int64(linkDelay))
			w.send(ann, id, "say bye")
			w.send(ann, id, removal)
			w.wantText(w.said(linkDelay-time.Millisecond), "[bye]")
			if !isOnStream() {
				w.Errorf("%s: the removal can overtake the message", removal)
			}
			time.Sleep(time.Second)
			if isOnStream() {
				w.Errorf("%s: the player is not removed", removal)
			}
		})
	}
}

// A node hangs with a queued input. The match goes on elsewhere, and returns soon after the node has woken.
func TestInputFromBeforeAFailoverIsNotAppliedLate(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("saved")
		ann := w.joined("ann", id)
		w.send(ann, id, "say first")
		time.Sleep(2 * time.Second)
		w.lacksLease.Store(true)
		w.send(ann, id, "say old")
		time.Sleep(time.Second)

		w.dead.Store(1)
		w.leader.Store(2)
		w.lacksLease.Store(false)
		w.lead(2)
		w.send(ann, id, "say new")
		time.Sleep(5 * time.Second)

		w.dead.Store(0)
		w.lead(1)
		w.send(ann, id, "say newest")
		time.Sleep(10 * time.Second)
		if pushed := w.pushed.take(); strings.Contains(pushed, "7 old") || !strings.Contains(pushed, "7 newest") {
			t.Errorf("the player got %q", pushed)
		}
	})
}
