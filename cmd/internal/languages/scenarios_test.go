package languages_test

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/golang"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/authoritative/roster"
)

var (
	byChoice     = authoritative.Leaver{}
	disconnected = authoritative.Leaver{Disconnected: true}
	replaced     = authoritative.Leaver{Disconnected: true, Replaced: true}
)

var scenarios = map[string]func(*table){
	"join and leave run once": func(x *table) {
		x.join("ada")
		x.join("bo")
		x.leave("ada", byChoice)
		x.leave("ada", byChoice)
		x.wantLog("join ada 1, join bo 2, leave ada 1")
		x.leave("bo", byChoice)
		x.wantLog("leave bo 0")
	},
	"accept refuses only strangers": func(x *table) {
		x.equal(x.join("ada", "pass", "wrong"), "refused: wrong password")
		if x.join("ada", "pass", "crash") == "" {
			x.Error("a player got in although accept failed")
		}
		x.seat("ada")
		x.equal(x.join("ada/2", "pass", "wrong"), "")
	},
	"a failed join removes one player": func(x *table) {
		x.join("ada")
		x.join("bo", "team", "none")
		x.wantDone(`bo ["join",null,"no such team"]`, "fail bo: no such team")
		x.leave("bo", byChoice)
		x.join("cy")
		x.wantLog("join ada 1, join cy 2")
	},
	"a private message reaches nobody else": func(x *table) {
		x.seat("ada", "bo", "cy")
		x.say("ada", `["whisper","bo"]`, `["say","hi"]`)
		x.wantDone(`bo ["secret","psst"]`, `all ["said","hi"]`)
		x.leave("bo", byChoice)
		x.say("ada", `["whisper","bo"]`, `["whisperToNone"]`)
		x.wantDone()
	},
	"an error goes to its sender": func(x *table) {
		x.seat("ada", "bo")
		x.queue("ada", 7, "")
		x.say("ada", `["fail"]`, `["typo"]`, `["say","on"]`)
		x.wantDone(`ada ["?",null,"the match takes named messages, not the op code 7"]`,
			`ada ["fail",null,"not your turn"]`, `ada ["typo",null,"the match has no message with this name"]`,
			`all ["said","on"]`)
	},
	"an error in a timer ends the match": func(x *table) {
		x.seat("ada")
		x.say("ada", `["bomb"]`)
		if x.err == nil || errors.Is(x.err, authoritative.ErrOver) {
			x.Errorf("the match has the error %v", x.err)
		}
	},
	"timers run in order": func(x *table) {
		x.seat("ada")
		x.say("ada", `["after",3]`, `["after",1]`, `["after",2]`)
		x.wait(900 * time.Millisecond)
		x.wantLog("")
		x.wait(1100 * time.Millisecond)
		x.wantLog("ring 1 at 1, ring 2 at 2")
		x.say("ada", `["cancel"]`, `["after",4]`)
		x.wait(5 * time.Second)
		x.wantLog("ring 4 at 6")
	},
	"a timer without a delay runs once in a tick": func(x *table) {
		x.seat("ada")
		x.say("ada", `["again"]`)
		x.wait(tickTime)
		x.wantLog("again, again")
	},
	"timers skip a failover": func(x *table) {
		x.seat("ada")
		x.say("ada", `["after",2]`)
		x.move(time.Hour)
		x.wait(time.Second)
		x.wantLog("")
		x.wait(time.Second)
		x.wantLog("ring 2 at 2")
	},
	"away and back alternate": func(x *table) {
		x.seat("ada")
		x.setAway("ada", true)
		x.setAway("ada", true)
		x.setAway("ada", false)
		x.wantLog("away ada true, back ada false")
	},
	"a new session keeps the seat": func(x *table) {
		x.seat("ada")
		x.setAway("ada", true)
		x.leave("ada", disconnected)
		x.wait(9 * time.Second)
		x.join("ada/2")
		x.wait(5 * time.Second)
		x.leave("ada/2", replaced)
		x.join("ada/3")
		x.wantLog("away ada true, back ada false, away ada true, back ada false")
	},
	"only the newest session plays": func(x *table) {
		x.seat("ada", "ada/2")
		x.wantDone("replace ada")
		x.say("ada", `["say","old"]`)
		x.leave("ada", byChoice)
		x.say("ada/2", `["say","new"]`)
		x.wantDone(`all ["said","new"]`)
		x.wantLog("")
	},
	"a player who stays away leaves": func(x *table) {
		x.seat("ada", "bo")
		x.setAway("bo", true)
		x.leave("bo", disconnected)
		x.wait(9900 * time.Millisecond)
		x.wantLog("away bo true")
		x.wait(tickTime)
		x.wantLog("leave bo 1")
	},
	"a lapsed seat's player leaves before a newcomer joins": func(x *table) {
		x.seat("ada", "bo", "cy")
		x.leave("cy", replaced)
		x.roster.Expire(x.now + roster.ReturnWait.Microseconds())
		x.join("di")
		x.wantLog("away cy true, leave cy 2, join di 3")
	},
	"a kicked player is not heard, and joins anew": func(x *table) {
		x.seat("ada", "bo")
		x.queue("ada", -4, `["kick","bo"]`)
		x.say("bo", `["say","wait"]`)
		x.wantDone("kick bo")
		x.join("bo/2")
		x.wantLog("leave bo 1, join bo 2")
	},
	"leave can kick the others": func(x *table) {
		x.seat("host", "guest")
		x.leave("host", byChoice)
		x.wait(tickTime)
		x.wantLog("leave host 1, leave guest 0")
	},
	"the match knows its code": func(x *table) { x.equal(x.signal("code"), "KJ4Q") },
	"nothing runs after the end": func(x *table) {
		x.seat("ada")
		x.say("ada", `["lock"]`, `["label"]`, `["bomb"]`, `["end"]`, `["say","late"]`)
		x.wantDone("locked true", `label {"open":true}`, `result {"won":true}`)
		x.wantOver()
	},
	"each player sees the own parts": func(x *table) {
		x.seat("ada", "bo")
		x.equal(x.seenBy("bo"), `{"pot":5,"me":"bo"}`)
	},
	"a restored match runs restore, and keeps its rate": func(x *table) {
		x.moves = false
		x.seat("ada")
		x.equal(x.signal("restores"), "0")
		x.settings.Rate = 4
		x.move(0)
		x.wait(tickTime)
		x.equal(x.signal("restores")+" "+x.signal("step"), "1 0.25")
	},
}

// Each scenario runs twice. The second time, the match moves to a new handler before every step.
func TestScenarios(t *testing.T) {
	for _, language := range languages {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			s := startServer(t, language)
			rules, _ := s.MatchRules(gameName)
			want := authoritative.Rules{MaxPlayers: 3, Offered: true, Answers: true, Defined: true}
			if !reflect.DeepEqual(rules, want) {
				t.Errorf("the rules are %+v", rules)
			}
			for name, run := range scenarios {
				for _, moves := range []bool{false, true} {
					t.Run(fmt.Sprint(name, ", moving=", moves), func(t *testing.T) { run(newTable(t, s, moves)) })
				}
			}
		})
	}
}

func TestMistakesInAGoDefinition(t *testing.T) {
	type card struct{ suit int }
	type hidden struct{ Hands map[string][]*card }
	start := func(map[string]any) *tableState { return nil }
	for want, err := range map[string]error{
		"State must be":      golang.Serve(nil, "g", golang.Definition[tableState]{}),
		"TickRate must":      golang.Serve(nil, "g", golang.Definition[tableState]{State: start, TickRate: 61}),
		"MaxPlayers must":    golang.Serve(nil, "g", golang.Definition[tableState]{State: start, MaxPlayers: -1}),
		"MaxSpectators must": golang.Serve(nil, "g", golang.Definition[tableState]{State: start, MaxSpectators: -1}),
		"MatchBy must": golang.Serve(nil, "g",
			golang.Definition[tableState]{State: start, MatchBy: []string{""}}),
		"EmptyTime must": golang.Serve(nil, "g",
			golang.Definition[tableState]{State: start, EmptyTime: new(-time.Second)}),
		"Checkpoint, in s": golang.DefineMatch(nil, "g", golang.Definition[tableState]{State: start, Checkpoint: 1}),
		"card.suit would not be saved": golang.Serve(nil, "g", golang.Definition[hidden]{
			State: func(map[string]any) *hidden { return &hidden{map[string][]*card{"a": {{suit: 1}}}} }}),
	} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got the error %v, want %q", err, want)
		}
	}
}

func BenchmarkTick(b *testing.B) {
	for _, language := range languages {
		for _, messages := range []int{0, 6} {
			b.Run(fmt.Sprint(language, "/messages=", messages), func(b *testing.B) {
				x := newTable(b, startServer(b, language), false)
				x.seat("ada")
				for range messages {
					x.queue("ada", -4, `["kick","nobody"]`)
				}
				b.ReportAllocs()
				for b.Loop() {
					x.must(x.handler.Loop(0, x.inputs))
				}
			})
		}
	}
}
