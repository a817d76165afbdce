// Package game fills a server with every kind of durable state, and checks that all of it survives
// a restore or an upgrade. It uses only operations that the last release supports.
package game

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
)

// Modules is the script_dir that this package needs, relative to a sibling package.
const Modules = "../game/modules"

var players = []string{"ada", "bob", "banned", "shadowed", "deleted"}

// In the calls below, $name expands to the name passed to Fill. Other variables, such as $ada,
// expand to ids.
var (
	writes = []string{
		`account.display_name {"user":"$ada","name":"Ada Ö."}`,
		`account.rename {"user":"$bob","name":"$name-robert"}`,
		`account.link {"user":"$ada","identity":{"provider":"device","id":"$name-ada-phone"}}`,
		`account.shadow {"user":"$shadowed","shadowed":true}`,
		`board.create {"board":"$name-wins","operator":"incr"}`,
		`board.create {"board":"$name-laps","sort":"ascending","stripes":4}`,
		`board.submit {"board":"$name-laps","owner":"$ada","score":61,"metadata":"{\"car\":1}"}`,
		`board.write {"board":"$name-laps","owner":"$bob","score":62,"username":"$name-robert"}`,
		`board.create {"board":"$name-cup","tournament":{"duration":86400,"max_attempts":3,"join_required":true}}`,
		`tournament.join {"board":"$name-cup","owner":"$ada","username":"$name-ada"}`,
		`tournament.write {"board":"$name-cup","owner":"$ada","username":"$name-ada","score":9}`,
		`turn.play {"match":"$duel","user":"$ada","turn":1,"data":"ZTQ="}`,
		`chat.update {"stream":"room:$name","seq":11,"content":"edited"}`,
		`chat.remove {"stream":"room:$name","seq":12}`,
		`profile.update {"user":"$ada","location":"Tromsø"}`,
		`wallet.update {"changes":[{"user":"$ada","amounts":{"coins":70}}]}`,
		`profile.merge {"user":"$bob","metadata":"{\"title\":\"knight\"}"}`,
		`function.call {"name":"reward","payload":"$bob"}`,
		`storage.write {"objects":[{"collection":"saves","key":"$name","owner":"$ada","value":"{\"level\":7}"}]}`,
		`friend.add {"user":"$ada","users":["$bob","$deleted"]}`,
		`friend.add {"user":"$bob","users":["$ada"]}`,
		`friend.block {"user":"$ada","users":["$banned"]}`,
		`group.create {"id":"$group","user":"$ada","name":"$name","open":true}`,
		`group.join {"group":"$group","user":"$bob"}`,
		`group.join {"group":"$group","user":"$deleted"}`,
		`group.ban {"group":"$group","users":["$banned"]}`,
		`notification.send {"users":["$ada"],` +
			`"notification":{"subject":"gift","content":"{}","code":1,"persistent":true}}`,
		`purchase.record {"purchases":[{"transaction":"$name-order","user":"$ada","product":"sword"},` +
			`{"subscription":true,"transaction":"$name-plan","user":"$ada","product":"pass",` +
			`"expires":4000000000000000}]}`,
		`account.mute {"user":"$shadowed","seconds":86400,"reason":"spam"}`,
		`note.add {"user":"$ada","text":"asked for a refund"}`,
		`report.create {"user":"$bob","by":"$ada","reason":"cheating","details":"sees through walls"}`,
		`account.ban {"user":"$banned","banned":true,"reason":"speed hack"}`,
		`account.delete {"user":"$deleted"}`,
	}
	// memoryReads and recordReads map each read call to text that its reply must contain once all
	// writes have taken effect.
	memoryReads = map[string]string{
		`account.find {"identity":{"provider":"device","id":"$name-ada-phone"}}`: "Ada Ö.",
		`account.find {"name":"$name-robert"}`:                                   "$bob",
		`account.find {"user":"$banned"}`:                                        "banned:",
		`account.find {"user":"$shadowed"}`:                                      "shadowed:",
		`board.page {"board":"$name-laps"}`:                                      "rank:2",
		`board.page {"board":"$name-cup"}`:                                       "score:9",
		`board.info {"board":"$name-cup"}`:                                       "max_attempts:3",
		`turn.get {"match":"$duel","user":"$bob"}`:                               "turn:2",
		`turn.list {"user":"$bob"}`:                                              "$duel",
		`match.signal {"id":"$arena","data":"?"}`:                                "$name",
		`function.call {"name":"hello","payload":"ada"}`:                         "hello, ada",
		`chat.history {"stream":"room:$name","from":11,"limit":2}`:               "edited",
	}
	recordReads = map[string]string{
		`chat.history {"stream":"room:$name","from":1,"limit":10}`: "message 1.",
		`profile.get {"users":["$ada"]}`:                           "Tromsø",
		`wallet.get {"user":"$ada"}`:                               "coins:70",
		`wallet.ledger {"user":"$ada"}`:                            "coins:70",
		`wallet.ledger {"user":"$bob"}`:                            "reward",
		`profile.get {"users":["$bob"]}`:                           "knight",
		`storage.list {"collection":"saves","owner":"$ada"}`:       "level",
		`index.find {"index":"levels","query":"+user_id:$ada"}`:    "level",
		`friend.list {"user":"$ada"}`:                              "$banned",
		`group.members {"group":"$group"}`:                         "$bob",
		`notification.list {"user":"$ada"}`:                        "gift",
		`note.list {"user":"$ada"}`:                                "refund",
		`report.list {"user":"$bob"}`:                              "walls",
		`purchase.list {"user":"$ada"}`:                            "sword",
		`purchase.list {"user":"$ada","subscriptions":true}`:       "pass",
	}
)

// Game describes the test data that one call of Fill wrote, so that the data can be checked later.
type Game struct {
	variables map[string]string
	replies   map[string]Reply // the original reply to each read call
}

// Fill writes a game's state to a node. Games with different names are independent. If
// chat_tail_bytes is 4KiB, the older chat messages end up only in the archive.
func Fill(t testing.TB, n Node, name string) *Game {
	t.Helper()
	g := &Game{map[string]string{"name": name, "group": grid.UserID("group", name).String()}, map[string]Reply{}}
	for _, p := range players {
		program.Must(t, n.Login(name+"-"+p))
		g.variables[p] = grid.UserID("custom", name+"-"+p).String()
	}
	g.variables["arena"] = fmt.Sprint(g.Do(t, n,
		`match.create {"module":"arena","params":"{\"name\":\"$name\"}"}`)["id"])
	g.variables["duel"] = fmt.Sprint(g.Do(t, n, `turn.create {"game":"duel","key":"$group",`+
		`"players":["$ada","$bob"],"params":"{\"board\":\"$name-wins\"}"}`)["match"])
	for i := range 12 {
		g.Do(t, n, fmt.Sprintf(`chat.send {"stream":"room:$name","content":"message %d%s"}`,
			i+1, strings.Repeat(".", 900)))
	}
	for _, call := range writes {
		g.Do(t, n, call)
	}
	for _, reads := range []map[string]string{memoryReads, recordReads} {
		for call, text := range reads {
			g.replies[call] = g.awaitText(t, n, call, text)
			RenameFields(g.replies[call])
			if strings.HasPrefix(call, "chat.") {
				delete(g.replies[call], "change") // a restore skips some revisions
			}
		}
	}
	for call := range memoryReads {
		delete(g.replies[call], "first") // a room's oldest messages may be only in the records
	}
	return g
}

// Do expands variables such as $name in call, runs that operation on the node and returns the
// reply.
func (g *Game) Do(t testing.TB, n Node, call string) Reply {
	t.Helper()
	return n.Do(t, g.expand(call))
}

// Check verifies that the node still has all the data that Fill wrote.
func (g *Game) Check(t testing.TB, n Node) {
	t.Helper()
	g.CheckMemory(t, n)
	g.compare(t, n, recordReads)
}

// CheckMemory verifies the in-memory part of the data that Fill wrote. It skips the record tables.
func (g *Game) CheckMemory(t testing.TB, n Node) {
	t.Helper()
	g.compare(t, n, memoryReads)
	g.awaitText(t, n, `tournament.list {"last_category":127}`, "$name-cup")
	if err := n.Login(g.expand("$name-banned")); !strings.Contains(fmt.Sprint(err), "status 403") {
		t.Errorf("the login of a banned player: %v", err)
	}
}

// Finish plays the turn-based match to its end and waits for the job that records the winner. This
// changes the state, so Check fails afterwards.
func (g *Game) Finish(t testing.TB, n Node) {
	t.Helper()
	g.Do(t, n, `turn.play {"match":"$duel","user":"$bob","turn":2,"data":"ZTU="}`)
	g.awaitText(t, n, `board.page {"board":"$name-wins"}`, " score:1 ")
}

func (g *Game) expand(text string) string {
	return os.Expand(text, func(name string) string { return g.variables[name] })
}

func (g *Game) compare(t testing.TB, n Node, reads map[string]string) {
	t.Helper()
	for call := range reads {
		want := g.replies[call]
		n.await(t, g.expand(call), want, func(r Reply) bool { return includes(r, want) })
	}
}

func (g *Game) awaitText(t testing.TB, n Node, call, text string) Reply {
	t.Helper()
	return n.AwaitText(t, g.expand(call), g.expand(text))
}

// includes reports whether the JSON value got equals want. It ignores extra object fields in got,
// which a later version may have added.
func includes(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		got, ok := got.(map[string]any)
		for name := range want {
			ok = ok && includes(got[name], want[name])
		}
		return ok
	case []any:
		got, _ := got.([]any)
		return slices.EqualFunc(got, want, includes)
	}
	return got == want
}
