package authoritative_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/share"
)

// dealer is a counter that sleeps, shares its count and has Ended. It answers a call with the count, padded to the
// call's value. The module "dealer durable" is durable.
type dealer struct{ *counter }

func newDealer(c *counter) dealer {
	c.Dispatcher.SetIdle(func() time.Duration { return time.Hour })
	return dealer{c}
}

func (d dealer) Rules() authoritative.Rules {
	return authoritative.Rules{Answers: true, Sleeps: true, Ends: true, Durable: d.module == "dealer durable"}
}

func (dealer) Init([]byte) (authoritative.Settings, error) {
	return authoritative.Settings{Rate: 10, Checkpoint: time.Second}, nil
}

func (d dealer) Loop(tick int64, inputs []authoritative.Input) error {
	host := d.Dispatcher
	d.passed.Add(int64(host.Passed()))
	fmt.Fprint(&d.told, "tick with ", len(inputs))
	err := d.counter.Loop(tick, inputs)
	for i, in := range inputs {
		var width int
		if m, bad := named.ParseInput(in.OpCode, in.Data); bad == nil && m.Decode(&width) == nil {
			answer, _ := named.Encode("count", fmt.Sprintf("%*d", width, d.count-len(inputs)+i+1))
			host.Answer(i, named.Success(answer))
		}
	}
	return err
}

func (dealer) Shares() (int, bool) { return share.Exact, true }

func (d dealer) Share(p *share.Parts) error {
	fmt.Fprint(&d.told, "share")
	return p.All("count", func(w *share.Writer) { w.Number(float64(d.count)) })
}

func (d dealer) Ended(_ int64, reason string) error {
	fmt.Fprint(&d.told, "ended ", reason, " at ", d.count)
	return nil
}

func (w *world) sendOp(c grid.Caller, id grid.ID, op int64, format string, args ...any) {
	e := match.DataEvent{Kind: grid.StreamMatch, ID: id, Session: c.Session, Sender: c.User, OpCode: op,
		Data: fmt.Appendf(nil, format, args...)}
	w.hosts[2].Send(grid.SlotOf(match.Key(id)), e.Append(nil))
}

// answers waits for a few ticks, and returns the answers to calls.
func (w *world) answers() (all []string) {
	time.Sleep(time.Second)
	for push := range strings.SplitSeq(w.pushed.take(), "; ") {
		if answer, found := strings.CutPrefix(push, "-6 "); found {
			all = append(all, strings.TrimSuffix(answer, " <nil>"))
		}
	}
	return all
}

// seatedDealer returns a match that has settled down after Ann's join.
func (w *world) seatedDealer(module string) (grid.ID, grid.Caller) {
	id := w.create(module)
	ann := w.joined("ann", id)
	w.answers()
	w.told.take()
	return id, ann
}

func (w *world) wantText(got any, want string) {
	w.Helper()
	if fmt.Sprint(got) != want {
		w.Errorf("got %q, want %q", got, want)
	}
}

func TestSleepingMatchOnlySendsFrames(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann := w.seatedDealer("dealer")
		w.sendOp(ann, id, share.OpBinary, "")
		w.answers()
		stamp := w.shards.Stamp()
		time.Sleep(time.Minute)
		w.wantText(strings.Count(w.pushed.take(), "-3 "), "60")
		w.wantText(w.told.take(), "")
		if w.shards.Stamp() != stamp {
			t.Error("the match has written")
		}
	})
}

func TestSleepingMatchTicksAtOnceButKeepsItsRate(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann := w.seatedDealer("dealer")
		w.send(ann, id, "one")
		w.wantText(w.told.take(), "tick with 1; share")
		for range 1000 {
			w.send(ann, id, "more")
			time.Sleep(10 * time.Millisecond)
		}
		if ticks := strings.Count(w.told.take(), "tick"); ticks < 100 || ticks > 104 {
			t.Errorf("%d ticks in ten seconds, at a rate of 10", ticks)
		}
	})
}

// A client's calls are lost, repeated and reordered, while the match moves. The nth call must be the nth to run.
func TestCallsApplyOnceAndInOrder(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		module := rapid.SampledFrom([]string{"dealer", "dealer durable"}).Draw(r, "module")
		actions := rapid.SliceOfN(rapid.IntRange(-2, 3), 1, 40).Draw(r, "actions")
		inWorld(t, func(w *world) {
			id, ann := w.seatedDealer(module)
			oldest := 1
			collect := func() {
				for _, answer := range w.answers() {
					var number, count int
					if _, err := fmt.Sscanf(answer, `["tab",%d,"%d"]`, &number, &count); err != nil || count != number {
						w.Errorf("the answer %s after %v", answer, actions)
					}
					if number == oldest {
						oldest++
					}
				}
			}
			for _, action := range actions {
				switch action {
				case -2:
					w.lead(3 - w.leader.Load())
				case -1:
					collect()
				default:
					w.sendOp(ann, id, named.OpCall, `["tab",%d,%d,"draw",0]`, oldest+action, oldest)
				}
			}
			collect()
			last := oldest
			w.sendOp(ann, id, named.OpCall, `["tab",%d,%d,"draw",0]`, last, last)
			collect()
			if oldest != last+1 {
				w.Errorf("call %d has no answer after %v", last, actions)
			}
		})
	})
}

func TestAnswerWaitsForTheFrameThatShowsIt(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann := w.seatedDealer("dealer")
		w.sendOp(ann, id, share.OpJSON, "")
		w.pushed.take()
		w.sendOp(ann, id, share.OpJSON, "") // a second whole frame takes a second
		w.sendOp(ann, id, named.OpCall, `["tab",1,1,"draw",0]`)
		time.Sleep(500 * time.Millisecond)
		if pushed := w.pushed.take(); strings.Contains(pushed, "tab") {
			t.Errorf("the answer did not wait: %s", pushed)
		}
		w.wantText(w.answers(), `[["tab",1,"1"]]`)
	})
}

func TestLimitsOfCalls(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann := w.seatedDealer("dealer")
		bo := w.joined("bo", id)
		ask := func(c grid.Caller, caller string, number, width int) string {
			w.sendOp(c, id, named.OpCall, `[%q,%d,1,"draw",%d]`, caller, number, width)
			return strings.Join(strings.Fields(strings.Join(w.answers(), "")), " ")
		}
		w.wantText(ask(ann, "tab", 1, 0), `["tab",1,"1"]`)
		for i := range 3 * authoritative.CallersPerUserMax {
			ask(bo, strconv.Itoa(i), 1, 0)
		}
		w.wantText(ask(ann, "tab", 1, 0), `["tab",1,"1"]`)
		w.wantText(ask(bo, "tab", 1, 0), `["tab",1,"14"]`)

		for number := 2; number <= named.CallsMax; number++ {
			ask(bo, "tab", number, authoritative.AnswersBytesMax/16)
		}
		w.wantText(ask(bo, "tab", named.CallsMax+1, 0),
			`["tab",33,null,"too many calls have no answer yet",false]`)
		w.wantText(ask(bo, "tab", 1, 0),
			`["tab",1,null,"the call has run before, and its answer was not kept",true]`)
		w.wantText(ask(bo, "tab", named.CallsMax, authoritative.AnswersBytesMax/16), `["tab",32," 45"]`)

		w.sendOp(ann, id, named.OpCall, `["tab",0]`)
		if pushed := w.pushed.take(); !strings.Contains(pushed, "a call must be the array") {
			t.Errorf("a malformed call got %q", pushed)
		}
	})
}

func TestDurableMatchShowsNothingBeforeItsCheckpoint(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann := w.seatedDealer("dealer durable")
		w.shards.Hold()
		w.send(ann, id, "say ace")
		signalled := make(chan error, 1)
		go func() {
			_, err := w.signal(id, "")
			signalled <- err
		}()
		w.wantText(w.pushed.take(), "")
		w.wantText(len(signalled), "0")
		w.shards.Release()
		if pushed := w.pushed.take(); !strings.Contains(pushed, "7 ace") || !strings.Contains(pushed, `"count":1`) {
			t.Errorf("after the checkpoint, the player got %q", pushed)
		}
		w.wantText(<-signalled, "<nil>")
	})
}

func TestInterruptedStepLeavesNoTrace(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann := w.seatedDealer("dealer durable")
		w.send(ann, id, "falter")
		time.Sleep(time.Minute)
		w.send(ann, id, "say ace")
		pushed := w.pushed.take()
		if strings.Contains(pushed, "too early") || !strings.Contains(pushed, "7 ace") {
			t.Errorf("the interrupted step has had an effect: the player got %q", pushed)
		}
	})
}

func TestDurableMatchEndsIfItCannotBeSaved(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann := w.seatedDealer("dealer durable")
		w.send(ann, id, "closure")
		w.wantText(w.told.take(), "tick with 1; share; ended failed at -1")
		w.wantText(w.pushed.take(), "")
	})
}

// A plain match whose state can no longer be saved cannot move. Its stakes must not vanish with it.
func TestEndedGetsTheLastStateThatCouldBeSaved(t *testing.T) {
	for name, dead := range map[string]uint32{"handover": 0, "crash": 1} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				id, ann := w.seatedDealer("dealer")
				w.send(ann, id, "stake")
				time.Sleep(2 * time.Second)
				w.send(ann, id, "closure")
				time.Sleep(5 * time.Second)
				w.told.take()
				w.dead.Store(dead)
				w.lead(2)
				time.Sleep(time.Second)
				w.wantText(w.told.take(), "ended failed at 1")
			})
		})
	}
}

func TestEndedRunsOnceIfTheLeaderChangesAsTheMatchEnds(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann := w.seatedDealer("dealer")
		w.send(ann, id, "end slowly")
		time.Sleep(time.Millisecond)
		w.lead(2)
		time.Sleep(10 * time.Second)
		w.wantText(w.told.take(), "tick with 1; share; ended finished at 1")
		w.wantText(w.hosts[1].Stats().Running+w.hosts[2].Stats().Running, "0")
	})
}

func TestJoinOffersCalls(t *testing.T) {
	inWorld(t, func(w *world) {
		if r, err := w.join(w.player("ann"), w.create("dealer"), "please"); err != nil || !r.Calls {
			t.Errorf("the reply is %+v, %v", r, err)
		}
	})
}
