package authoritative_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// tick is slightly longer than a match's tick interval. A test that sleeps this long wakes after the match's next tick,
// instead of racing with it.
const tick = 101 * time.Millisecond

func (w *world) want(what string, got any, want string) {
	w.Helper()
	if !strings.Contains(fmt.Sprint(got), want) || want == "" && fmt.Sprint(got) != "" {
		w.Errorf("%s: %v, want %q", what, got, want)
	}
}

// is sends a signal to a match, and checks that the answer or error contains want.
func (w *world) is(id grid.ID, want string) {
	w.Helper()
	answer, err := w.signal(id, "")
	w.want("the match", fmt.Sprint(answer, err), want)
}

// listed returns the label, size and module of the matches that a query finds.
func (w *world) listed(query string) (all string) {
	w.told.take()
	page, err := call.Do(w.Context(), w.calls, backend, match.List, &directory.Search{Query: query})
	for _, e := range page.Entries {
		all += fmt.Sprint(e.Label, " ", e.Size, " ", e.Module)
	}
	if err != nil {
		w.Error(err)
	}
	return all
}

func (w *world) onStream(id grid.ID) int {
	w.told.take()
	r, _ := call.Do(w.Context(), w.calls, backend, presence.Count, &presence.CountRequest{Key: match.Key(id)})
	return r.Count
}

// TestPlay runs a match from start to end, with the players connected to another node.
func TestPlay(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann, bob := w.create("plain"), w.player("ann"), w.player("bob")
		w.want("listed", w.listed("+label.map:cave"), `{"map":"cave"} 0 plain`)
		_, err := w.join(bob, id, "now")
		w.want("a refusal", err, "PERMISSION_DENIED: say please")
		_, err = call.Do(w.Context(), w.calls, bob, session.Enter, &session.TrackRequest{Key: string(match.Key(id))})
		w.want("past the handler", err, "match.join")
		for range 2 {
			r, err := w.join(ann, id, "please")
			w.want("a join", fmt.Sprint(r.Label, err), `{"map":"cave"}<nil>`)
		}
		w.send(ann, id, "say early") // sent before the handler has seen ann join
		w.send(bob, id, "say outside")
		time.Sleep(10 * tick)
		w.want("told", w.told.take(), "bob asks; ann asks; 1 came")
		w.want("pushed", w.pushed.take(), "7 early <nil>")
		w.is(id, "tick 10, count 1")

		w.send(ann, id, "label")
		w.send(w.joined("cat", id), id, "kick")
		time.Sleep(tick)
		w.lead(1)
		time.Sleep(tick)
		w.want("told", w.told.take(), "1 left, disconnected: false")
		w.want("listed", w.listed("+label.map:hill"), `{"map":"hill"} 1 plain`)

		w.send(ann, id, "end")
		time.Sleep(tick)
		w.want("listed", w.listed(""), "")
		w.want("on the stream", w.onStream(id), "0")
		w.is(id, "NOT_FOUND")
		w.want("logs", w.logs.take(), "")
		_, err = call.Do(w.Context(), w.calls, backend, authoritative.Create,
			&authoritative.CreateRequest{Module: "none"})
		w.want("no module", err, "NOT_FOUND")
	})
}

// TestFlood checks that a player who overflows the input queue causes no loss for other players.
func TestFlood(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("plain")
		ann, bob := w.joined("ann", id), w.joined("bob", id)
		w.send(ann, id, "say first") // the inputs that wait for a node's first route have a larger quota
		time.Sleep(tick)
		for _, data := range []string{"", strings.Repeat("x", match.DataBytesMax)} {
			for range 1000 {
				w.send(bob, id, data)
			}
			w.send(ann, id, "say here")
			time.Sleep(tick)
			pushed := w.pushed.take()
			w.want("pushed", pushed, "7 here")
			if data == "" {
				lost := 1000 - authoritative.InputsPerPlayerMax
				w.want("pushed", pushed, fmt.Sprintf("%x lost %d", grid.Only(nil, bob.Session), lost))
			}
		}
		const large = authoritative.PlayerBytesMax/match.DataBytesMax - 1 // each message has a header
		w.is(id, fmt.Sprint("count ", authoritative.InputsPerPlayerMax+3+large))
		w.want("dropped", w.hosts[1].Stats().Dropped, fmt.Sprint(2000-authoritative.InputsPerPlayerMax-large))
	})
}

// TestSlowAndWrong checks that slow and failing handlers are logged and do not affect other matches.
func TestSlowAndWrong(t *testing.T) {
	inWorld(t, func(w *world) {
		plain, wrong := w.create("plain"), w.create("wrong")
		w.send(w.joined("ann", wrong), wrong, "fail")
		w.create("slow")
		time.Sleep(30 * tick)
		w.is(plain, "tick 30,")
		w.is(wrong, "NOT_FOUND")
		logs := w.logs.take()
		w.want("logs", logs, `exceeded the tick interval" module=slow`)
		w.want("logs", logs, `ended with an error" module=wrong`)
		if s := w.hosts[1].Stats(); s.Running != 2 || s.Slow != 2 || s.Failed != 1 || s.Lateness.Count() < s.Ticks+16 {
			w.Errorf("%+v", s)
		}
	})
}

// TestHandOver checks that a match moves to each new leader with its state intact, and pauses while there is no leader.
func TestHandOver(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("plain")
		ann := w.joined("ann", id)
		for i, next := range []uint32{2, 1, 1, 2} {
			w.send(ann, id, "")
			time.Sleep(tick)
			w.leader.Store(7)
			time.Sleep(10 * tick)
			w.lead(next)
			w.is(id, fmt.Sprintf("count %d", i+1))
		}
		answer, _ := w.signal(id, "")
		if answer != "tick 4, count 4" && answer != "tick 5, count 4" || w.hosts[1].Stats().Running != 0 {
			w.Errorf("%s, and %+v", answer, w.hosts[1].Stats())
		}
		w.want("told", w.told.take()+w.pushed.take()+w.logs.take(), "")
	})
}

// TestNodeDies kills the node that runs two matches. The match with a checkpoint must resume, detect which players have
// left in the meantime, and notify the players once. The match without a checkpoint must end. When the dead node comes
// back, its stale state must not affect either match.
func TestNodeDies(t *testing.T) {
	inWorld(t, func(w *world) {
		saved, plain := w.create("saved"), w.create("plain")
		ann, bob := w.joined("ann", saved), w.joined("bob", saved)
		w.joined("cat", plain)
		w.send(ann, saved, "")
		time.Sleep(12 * tick)
		w.send(ann, saved, "")
		time.Sleep(tick)
		_, err := call.Do(w.Context(), w.calls, bob, session.End, &session.EndRequest{Session: bob.Session})
		if err != nil {
			w.Fatal(err)
		}
		w.dead.Store(1)
		w.lead(2)
		w.is(saved, "count 1")
		w.want("told", w.told.take(), "1 left, disconnected: true")
		w.want("pushed", w.pushed.take(), `-1 {"reason":"resumed","tick":`)
		w.is(plain, "NOT_FOUND")
		w.want("on the stream", w.onStream(plain), "0")
		w.want("logs", w.logs.take(), "lost with its node")

		w.dead.Store(0)
		w.lead(1)
		time.Sleep(30 * tick)
		w.is(saved, "count 1")
		w.is(plain, "NOT_FOUND")
		w.want("listed", w.listed(""), `{"map":"cave"} 1 saved`)
	})
}

// TestMoveInATick changes the leader while a tick is running. The tick's effects must survive, rather than be undone by
// an older checkpoint.
func TestMoveInATick(t *testing.T) {
	for _, x := range []struct{ then, want, told string }{
		{"", "count 2", ""}, {"end", "NOT_FOUND", ""}, {"kick", "count 2", "1 left"},
		{"closure", "NOT_FOUND", "terminate"},
	} {
		for _, leaders := range [][]uint32{{2}, {2, 1}} {
			inWorld(t, func(w *world) {
				id := w.create("saved")
				ann := w.joined("ann", id)
				w.send(ann, id, "wait")
				w.send(ann, id, x.then)
				time.Sleep(tick)
				for _, next := range leaders {
					w.lead(next)
				}
				for range 3 {
					time.Sleep(3 * time.Second)
					w.lead(w.leader.Load())
				}
				w.is(id, x.want)
				w.want("told", w.told.take(), x.told)
				w.want("pushed", w.pushed.take(), "")
			})
		}
	}
}

// TestKickedAsksAgain checks that a kicked player who rejoins immediately must pass the handler's JoinAttempt again.
func TestKickedAsksAgain(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("plain")
		ann := w.joined("ann", id)
		w.send(ann, id, "kick")
		time.Sleep(tick)
		time.AfterFunc(time.Second, func() { w.hosts[1].Look(grid.EverySlot()) })
		_, err := w.join(ann, id, "now")
		w.want("a join", err, "say please")
	})
}

// TestStop checks that when the leader shuts down, a match either saves a final checkpoint or is terminated.
func TestStop(t *testing.T) {
	inWorld(t, func(w *world) {
		saved, plain := w.create("saved"), w.create("plain")
		w.send(w.joined("ann", saved), saved, "")
		time.Sleep(tick)
		w.hosts[1].Close(w.Context())
		w.want("told", w.told.take(), "terminate")
		w.lead(2)
		w.is(saved, "tick 1, count 1")
		w.is(plain, "NOT_FOUND")
	})
}

// TestSpread checks that new matches are placed on the less loaded node.
func TestSpread(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create("slow")
		time.Sleep(5 * time.Second)
		w.leader.Store(0)
		w.hosts[2].Look(grid.EverySlot())
		time.Sleep(5 * time.Second)
		busy := w.hosts[1+w.hosts[2].Stats().Running]
		for range 50 {
			w.create("plain")
		}
		if n := busy.Stats().Running; n > 3 {
			w.Errorf("the node with a slow match has %d of 51", n)
		}
	})
}

// TestNoSuchMatch checks that joining an unknown match fails immediately.
func TestNoSuchMatch(t *testing.T) {
	inWorld(t, func(w *world) {
		began := time.Now()
		for _, id := range []grid.ID{{1}, match.NewID(match.Authoritative, grid.ID{1})} {
			_, err := w.join(w.player("ann"), id, "")
			if fault.CodeOf(err) != fault.NotFound || time.Since(began) > 0 {
				w.Errorf("%v after %v", err, time.Since(began))
			}
		}
	})
}

// TestEarlyDataStaysInOrder checks that a player's messages are buffered until the player has finished joining. They
// must stay in order, even if one arrives while the handler is busy.
func TestEarlyDataStaysInOrder(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann := w.create("greets"), w.player("ann")
		err := w.admit(ann, id)
		if err == nil {
			_, err = w.join(w.player("bob"), id, "please")
		}
		if err != nil {
			w.Fatal(err)
		}
		w.send(ann, id, "say first")
		time.Sleep(tick) // the handler is now busy with bob's join
		w.send(ann, id, "say second")
		time.Sleep(20 * tick)
		if _, err := w.join(ann, id, "please"); err != nil {
			w.Fatal(err)
		}
		time.Sleep(20 * tick)
		w.want("pushed", w.pushed.take(), "7 first <nil>; 7 second <nil>")
	})
}
