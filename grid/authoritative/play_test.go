package authoritative_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
)

// table is a handler for Play, named after its size, such as "table2". It refuses "banned", and everyone once it has
// received "start".
type table struct {
	*counter
	started bool
}

func tableRules(module string) (authoritative.Rules, bool) {
	return authoritative.Rules{MaxPlayers: int(module[len(module)-1] - '0'), Offered: true}, true
}

// rules returns the rules of the active version. The handler "table by mode 2" has a lobby for each mode.
func (w *world) rules(module string) (authoritative.Rules, bool) {
	r, _ := tableRules(module)
	if strings.Contains(module, "by mode") {
		r.MatchBy = []string{"mode"}
	}
	return r, !w.isRemoved.Load()
}

func (t *table) Rules() authoritative.Rules {
	r, _ := tableRules(t.module)
	return r
}

func (t *table) HandlesAway() bool { return true }

func (t *table) JoinAttempt(_ int64, who *authoritative.Applicant) (bool, string, error) {
	fmt.Fprint(&t.told, who.Username, " asks")
	return !t.started && who.Username != "banned", "not here", nil
}

func (t *table) Join(_ int64, who []authoritative.Player) error {
	isSlow := who[0].User == grid.UserID("test", "slow")
	if isSlow {
		time.Sleep(5 * time.Second)
	}
	if isSlow || who[0].User == grid.UserID("test", "clumsy") {
		t.Dispatcher.FailJoin(who[0].Session, "no such team")
		return authoritative.ErrOver
	}
	return nil
}

func (t *table) Signal(_ int64, data string) (string, error) {
	for command := range strings.SplitSeq(data, ",") {
		verb, argument, _ := strings.Cut(command, " ")
		var s grid.SessionID
		_, _ = fmt.Sscan(argument, (*uint64)(&s))
		switch verb {
		case "start":
			t.started = true
		case "lock":
			t.Dispatcher.SetLocked(true)
		case "kick":
			t.Kick(s)
		case "keep":
			t.Dispatcher.KeepOnly(s)
		case "fail":
			t.Dispatcher.FailJoin(s, "no such team")
		case "end":
			return "", authoritative.ErrOver
		}
	}
	return t.Dispatcher.Code(), nil
}

// guest is a player with a session that can be resumed, who plays as the SDKs do.
type guest struct {
	grid.Caller
	w     *world
	match grid.ID
	stays bool // the SDK does not set Movable
}

func (w *world) guest(name string) *guest { return w.guestOn(name, 7) }

func (w *world) guestOn(name string, conn uint64) *guest {
	c := grid.Caller{User: grid.UserID("test", name), Username: name,
		Origin: grid.OriginOf(2, 1), Conn: conn}
	in := pack.NewCursor(w.shards.Command(w, grid.SlotOf(c.User[:]), session.KindOpen,
		&session.OpenRequest{User: c.User, Origin: c.Origin, Conn: c.Conn, Secret: session.Secret{1}}))
	opened, _ := session.DecodeOpenReply(&in)
	c.Session = opened.Session
	return &guest{Caller: c, w: w}
}

// pass lets time pass, and makes the matches read their streams.
func (w *world) pass(d time.Duration) {
	for ; d >= 0; d -= time.Second {
		w.lead(w.leader.Load())
		time.Sleep(max(min(d, time.Second), 100*time.Millisecond))
	}
}

func (g *guest) try(r authoritative.PlayRequest) (reply authoritative.PlayReply, err error) {
	for range 5 {
		reply, err = call.Do(g.w.Context(), g.w.calls, g.Caller, authoritative.Play, &r)
		if err != nil {
			break
		}
		g.match = reply.ID
		time.AfterFunc(time.Millisecond, func() { g.w.hosts[g.w.leader.Load()].Look(grid.EverySlot()) }) // as Notice
		_, err = call.Do(g.w.Context(), g.w.calls, g.Caller, authoritative.Join,
			&authoritative.JoinRequest{ID: reply.ID, Paced: true, Movable: !g.stays})
		if err == nil || fault.Of(err).Reason != "match.no_seat" {
			break
		}
	}
	g.w.pass(0)
	return reply, err
}

func (g *guest) play(module string) *guest {
	g.w.Helper()
	if _, err := g.try(authoritative.PlayRequest{Module: module}); err != nil {
		g.w.Fatal(err)
	}
	return g
}

func (g *guest) drop() {
	g.w.shards.Command(g.w, grid.SlotOf(g.User[:]), session.KindDetach,
		&session.DetachRequest{User: g.User, Origin: g.Origin, Conn: g.Conn, Grace: 60e6})
}

func (g *guest) comeBack() {
	g.Conn++
	g.w.shards.Command(g.w, grid.SlotOf(g.User[:]), session.KindResume, &session.ResumeRequest{User: g.User,
		Session: g.Session, Origin: g.Origin, Conn: g.Conn, Secret: session.Secret{1}, Next: session.Secret{1}})
}

// follow calls play again for the guests who have been reseated, and returns their number.
func follow(module string, all ...*guest) (moved int) {
	for _, g := range all {
		if g.w.endingOf(g.Caller, g.match) == "match.reseated" {
			g.play(module)
			moved++
		}
	}
	return moved
}

// splitPair returns two players who wait in separate matches, because the first was away.
func (w *world) splitPair(module string) (ada, bo *guest) {
	w.Helper()
	ada = w.guest("ada").play(module)
	ada.drop()
	w.pass(7 * time.Second)
	bo = w.guest("bo").play(module)
	if bo.match == ada.match {
		w.Fatal("a player was sent to a deserted match")
	}
	return ada, bo
}

func TestShortDropDoesNotSplitPlayers(t *testing.T) {
	inWorld(t, func(w *world) {
		ada := w.guest("ada").play("table2")
		ada.drop()
		w.pass(2 * time.Second)
		if bo := w.guest("bo").play("table2"); bo.match != ada.match {
			t.Error("they wait in separate matches")
		}
	})
}

func TestWaitingPlayersMeet(t *testing.T) {
	for name, split := range map[string]func(*world) (ada, bo *guest){
		"after a long drop": func(w *world) (ada, bo *guest) {
			ada, bo = w.splitPair("table2")
			ada.comeBack()
			return ada, bo
		},
		"after a move of both matches": func(w *world) (ada, bo *guest) {
			ada, bo = w.splitPair("table2")
			w.lead(2)
			ada.comeBack()
			return ada, bo
		},
		"after an unused reservation": func(w *world) (ada, bo *guest) {
			ada = w.guest("ada").play("table2")
			_, _ = call.Do(w.Context(), w.calls, w.guest("cy").Caller, authoritative.Play,
				&authoritative.PlayRequest{Module: "table2"})
			bo = w.guest("bo").play("table2")
			w.pass(15 * time.Second)
			return ada, bo
		},
	} {
		inWorld(t, func(w *world) {
			ada, bo := split(w)
			w.pass(8 * time.Second)
			cy := w.guest("dee").play("table2") // the seat is held
			if moved := follow("table2", ada, bo); moved != 1 || ada.match != bo.match || cy.match == ada.match {
				t.Errorf("%s: %d moved, and they are in %v, %v and %v", name, moved, ada.match, bo.match, cy.match)
			}
		})
	}
}

func TestOnlyAWaitingPlayerIsMoved(t *testing.T) {
	for name, prepare := range map[string]func(w *world, ada, bo *guest){
		"both have sent messages": func(w *world, ada, bo *guest) {
			w.send(ada.Caller, ada.match, "step")
			w.send(bo.Caller, bo.match, "step")
			w.pass(time.Second)
			w.lead(2)
		},
		"one is locked": func(w *world, ada, _ *guest) { _, _ = w.signal(ada.match, "lock") },
		"both refuse": func(w *world, ada, bo *guest) {
			_, _ = w.signal(ada.match, "start")
			_, _ = w.signal(bo.match, "start")
		},
		"the other is away": func(_ *world, _, bo *guest) { bo.drop() },
		"both have company": func(w *world, ada, bo *guest) {
			for i, id := range []grid.ID{ada.match, bo.match} {
				w.joined(fmt.Sprint("friend", i), id)
			}
		},
	} {
		inWorld(t, func(w *world) {
			ada, bo := w.splitPair("table4")
			prepare(w, ada, bo)
			ada.comeBack()
			w.pass(30 * time.Second)
			if follow("table4", ada, bo) > 0 {
				t.Errorf("%s: a player was moved", name)
			}
		})
	}
}

func TestOnlyAMovablePlayerIsMoved(t *testing.T) {
	for _, c := range []struct{ boStays, failsOver bool }{{true, false}, {true, true}, {false, false}, {false, true}} {
		inWorld(t, func(w *world) {
			ada, bo := w.guest("ada"), w.guest("bo")
			ada.stays = true
			bo.stays = c.boStays
			ada.play("table2").drop()
			w.pass(7 * time.Second)
			bo.play("table2")
			if c.failsOver {
				w.lead(2)
			}
			ada.comeBack()
			w.pass(10 * time.Second)
			adaMoved, boMoved := follow("table2", ada) > 0, follow("table2", bo) > 0
			if met := ada.match == bo.match; adaMoved || boMoved == c.boStays || met != boMoved {
				t.Errorf("%+v: Ada moved: %v, Bo moved: %v, they met: %v", c, adaMoved, boMoved, met)
			}
		})
	}
}

func TestJoiningAgainCanRuleOutAMove(t *testing.T) {
	inWorld(t, func(w *world) {
		ada, bo := w.splitPair("table2")
		ada.comeBack()
		for _, g := range []*guest{ada, bo} {
			r := &authoritative.JoinRequest{ID: g.match, Paced: true}
			if _, err := call.Do(w.Context(), w.calls, g.Caller, authoritative.Join, r); err != nil {
				t.Fatal(err)
			}
		}
		w.pass(20 * time.Second)
		if follow("table2", ada, bo) > 0 {
			t.Error("a player was moved")
		}
	})
}

// startGames fills the lobby with matches that have room, but refuse everyone.
func (w *world) startGames(count int) {
	var all []grid.ID
	for i := range count {
		first := w.guest(fmt.Sprint("first", i)).play("table5")
		w.joined(fmt.Sprint("second", i), first.match)
		_, _ = w.signal(first.match, "start")
		all = append(all, first.match)
	}
	w.pass(0)
	if running := w.hosts[1].Stats().Running; running != len(all) {
		w.Fatalf("%d matches run, want %d", running, len(all))
	}
}

func TestRefusedStrangersMeetElsewhere(t *testing.T) {
	inWorld(t, func(w *world) {
		w.startGames(12)
		ada := w.guest("ada").play("table5")
		w.told.take()
		bo := w.guest("bo").play("table5")
		if asked := strings.Count(w.told.take(), "bo asks"); bo.match != ada.match || asked != 13 {
			t.Errorf("they are in %v and %v, and the 13 matches were asked %d times", ada.match, bo.match, asked)
		}
	})
}

func TestPlayerWhoIsRefusedEverywhereGetsTheReason(t *testing.T) {
	inWorld(t, func(w *world) {
		w.startGames(3)
		_, err := w.guest("banned").try(authoritative.PlayRequest{Module: "table5"})
		e, running := fault.Of(err), w.hosts[1].Stats().Running
		if e.Message != "not here" || e.Reason != "" || running != 4 {
			t.Errorf("got %v with the reason %q, and %d matches run", err, e.Reason, running)
		}
	})
}

func TestPartyAvoidsARefusingMatchTogether(t *testing.T) {
	inWorld(t, func(w *world) {
		w.startGames(2)
		ada, bo, team := w.guest("ada"), w.guest("bo"), grid.ID{7}
		_, errCreate := call.Do(w.Context(), w.calls, ada.Caller, party.Create,
			&party.SettingsRequest{Party: team, Open: true, Size: 2})
		_, errJoin := call.Do(w.Context(), w.calls, bo.Caller, party.Join, &party.Request{Party: team})
		w.pass(0)
		_, err := ada.try(authoritative.PlayRequest{Module: "table5", Party: team})
		w.told.take()
		bo.play("table5")
		if asked := strings.Count(w.told.take(), "bo asks"); err != nil || bo.match != ada.match || asked != 1 {
			t.Errorf("%v, %v, %v: they are in %v and %v after %d attempts", errCreate, errJoin, err, ada.match,
				bo.match, asked)
		}
	})
}

func TestExistingAndNewCodes(t *testing.T) {
	inWorld(t, func(w *world) {
		ada, bo := w.guest("ada"), w.guest("bo")
		w.guest("stranger").play("table2")
		for _, code := range []string{"typo", ""} {
			_, err := bo.try(authoritative.PlayRequest{Module: "table2", Code: code, Existing: true})
			if fault.Of(err).Reason != "match.unknown_code" || w.hosts[1].Stats().Running != 1 {
				t.Errorf("%q: %v", code, err)
			}
		}
		created, err := ada.try(authoritative.PlayRequest{Module: "table2", NewCode: true})
		if known, _ := w.signal(created.ID, ""); err != nil || len(created.Code) != 6 || known != created.Code {
			t.Fatalf("got %v and %v, and the match has the code %q", created, err, known)
		}
		join := authoritative.PlayRequest{Module: "table2", Code: strings.ToLower(created.Code), Existing: true}
		if joined, err := bo.try(join); joined != created {
			t.Errorf("got %v and %v, want %v", joined, err, created)
		}
		_, _ = w.signal(created.ID, "end")
		if _, err := bo.try(join); fault.Of(err).Reason != "match.unknown_code" {
			t.Errorf("after the end: %v", err)
		}
	})
}

func TestGuessingCodesIsLimited(t *testing.T) {
	inWorld(t, func(w *world) {
		ada, bo := w.guest("ada"), w.guest("bo")
		created, _ := ada.try(authoritative.PlayRequest{Module: "table2", NewCode: true})
		guess := func(code string) error {
			_, err := call.Do(w.Context(), w.calls, bo.Caller, authoritative.Play,
				&authoritative.PlayRequest{Module: "table2", Code: code, Existing: true})
			return err
		}
		for i := range lobby.GuessBurstMax {
			if err := guess(fmt.Sprint(i)); !errors.Is(err, lobby.ErrUnknownCode) {
				t.Fatal(err)
			}
		}
		err := guess(created.Code)
		if fault.Of(err).Reason != "match.too_many_codes" {
			t.Fatalf("a right code after too many wrong ones: %v", err)
		}
		time.Sleep(fault.Of(err).Retry + time.Second)
		if err := guess(created.Code); err != nil {
			t.Error(err)
		}
	})
}

// repeatedCodes draws each random code twice.
type repeatedCodes struct {
	grid.Calls
	draws *int
}

func (r repeatedCodes) Random(b []byte) {
	clear(b)
	b[0] = byte(*r.draws / 2)
	*r.draws++
}

func TestNewCodeIsUnused(t *testing.T) {
	inWorld(t, func(w *world) {
		s := grid.Services{Matches: w.hosts[2], Calls: repeatedCodes{w.calls, new(int)}, Clock: clock.Real()}
		seen := map[string]bool{}
		for i := range 3 {
			c := w.guest(fmt.Sprint("host", i)).Caller
			c.Limits = w.calls.StateLimits()
			request := &authoritative.PlayRequest{Module: "table2", NewCode: true}
			r, err := authoritative.PlayWith(w.Context(), s, &c, request)
			if err != nil || seen[r.Code] {
				t.Errorf("got %v and %v after %v", r, err, seen)
			}
			seen[r.Code] = true
		}
	})
}

// lateMatches delays each request, so that the match has ended when the gateway asks for the join's outcome.
type lateMatches struct{ *authoritative.Host }

func (m lateMatches) Ask(ctx context.Context, id grid.ID, message []byte) ([]byte, error) {
	m.Look(grid.EverySlot())
	time.Sleep(200 * time.Millisecond)
	return m.Host.Ask(ctx, id, message)
}

func TestPlayFailsWithTheErrorOfJoin(t *testing.T) {
	for _, late := range []bool{false, true} {
		inWorld(t, func(w *world) {
			if late {
				w.calls = w.shards.Client(func(s *grid.Services) { s.Matches = lateMatches{w.hosts[1]} })
			}
			_, err := w.guest("clumsy").try(authoritative.PlayRequest{Module: "table2"})
			if e := fault.Of(err); e.Reason != "match.join_failed" || e.Message != "no such team" {
				t.Errorf("late %v: got %v", late, err)
			}
		})
	}
}

func TestPlayWaitsForASlowJoin(t *testing.T) {
	inWorld(t, func(w *world) {
		_, err := w.guest("slow").try(authoritative.PlayRequest{Module: "table2"})
		if fault.Of(err).Reason != "match.join_failed" {
			t.Errorf("got %v", err)
		}
	})
}

func TestEachRemovedSessionGetsItsOwnReason(t *testing.T) {
	for _, last := range []string{"", ",end"} {
		inWorld(t, func(w *world) {
			want := map[string]string{"kick": "match.kicked: the player was removed from the match",
				"replace": "session.replaced: another connection of the player has taken this one's place",
				"fail":    "match.join_failed: no such team"}
			guests := map[string]*guest{}
			var commands []string
			for verb := range want {
				guests[verb] = w.guest(verb).play("table4")
			}
			secondTab := w.guestOn("replace", 8).play("table4")
			for verb, g := range map[string]*guest{"kick": guests["kick"], "keep": secondTab, "fail": guests["fail"]} {
				commands = append(commands, fmt.Sprint(verb, " ", uint64(g.Session)))
			}
			_, _ = w.signal(guests["kick"].match, strings.Join(commands, ",")+last)
			w.pass(time.Second)
			for verb, g := range guests {
				r, _ := call.Do(w.Context(), w.calls, g.Caller, session.GetEnding,
					&session.EndingRequest{Key: string(match.Key(g.match)), Session: g.Session})
				if got := r.Reason + ": " + r.Message; got != want[verb] {
					t.Errorf("%s%s: %s", verb, last, got)
				}
			}
		})
	}
}
