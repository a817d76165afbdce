package languages_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/party"
)

type playing = authoritative.PlayRequest

var (
	solo = playing{Module: "arena", Params: `{"mode":"solo"}`}
	duel = playing{Module: "duel"}
)

func reasonOf(err error) string {
	if err == nil {
		return "ok"
	}
	return fault.Of(err).Reason
}

// staysOpenFor checks that a visitor's match ends after about the given time.
func (v *visitor) staysOpenFor(d time.Duration) {
	v.c.Helper()
	v.c.pass(d - 3*time.Second)
	v.c.equal(v.isMatchOpen(), true)
	v.c.pass(6 * time.Second)
	v.c.equal(v.isMatchOpen(), false)
}

func (c *casino) pair(r playing) (bo, cy *visitor) {
	bo, cy = c.visitor("bo"), c.visitor("cy")
	bo.play(r)
	cy.play(r)
	return bo, cy
}

var arenaScenarios = map[string]func(*casino){
	"a closed session leaves at once": func(c *casino) {
		bo, cy := c.pair(duel)
		bo.close()
		c.equal(cy.isMatchOpen(), false)
	},
	"an expired session leaves ten seconds later": func(c *casino) {
		bo, cy := c.pair(duel)
		bo.disconnect(sessionGrace)
		cy.staysOpenFor(sessionGrace + 10*time.Second)
	},
	"a stop takes none of a seat's time": func(c *casino) {
		bo, cy := c.pair(duel)
		for _, stop := range []time.Duration{2 * time.Minute, 48 * time.Hour} {
			c.stopFor(stop, bo, cy)
			c.pass(sessionGrace)
			c.stopFor(stop)
			c.pass(sessionGrace)
			for _, v := range []*visitor{bo, cy} {
				v.logIn()
				v.play(duel)
			}
			log := strings.Split(bo.takeLog(), ", ")
			slices.Sort(log[:min(2, len(log))]) // they have gone away together
			c.equal(strings.Join(log, ", "), "away bo, away cy, back bo, back cy")
		}
		c.stopFor(time.Hour, bo)
		cy.staysOpenFor(sessionGrace + 10*time.Second)
	},
	"a session that was closed during a stop leaves": func(c *casino) {
		bo, cy := c.pair(duel)
		c.node.host.Close(c.Context())
		bo.close()
		c.restart()
		c.pass(0)
		c.equal(cy.isMatchOpen(), false)
	},
	"an unused match ends": func(c *casino) {
		bo := c.visitor("bo")
		seat, err := call.Do(c.Context(), c.node.Client, bo.Caller, authoritative.Play, &duel)
		c.must(err)
		bo.match = seat.ID
		bo.staysOpenFor(30 * time.Second)
	},
	"an empty match stays open for its time": func(c *casino) {
		bo, cy := c.visitor("bo"), c.visitor("cy")
		bo.play(solo)
		bo.leave()
		c.pass(90 * time.Second)
		cy.play(solo)
		cy.wantLog("join bo, leave bo, join cy")
		cy.leave()
		cy.staysOpenFor(100 * time.Second)
	},
	"an arena takes newcomers while its only player is away": func(c *casino) {
		bo, cy := c.visitor("bo"), c.visitor("cy")
		bo.play(solo)
		bo.disconnect(sessionGrace)
		c.pass(20 * time.Second)
		cy.play(solo)
		c.equal(cy.match, bo.match)
	},
	"a code waits for its second player": func(c *casino) {
		bo, cy := c.visitor("bo"), c.visitor("cy")
		code := bo.play(playing{Module: "duel", NewCode: true})
		bo.disconnect(sessionGrace)
		c.pass(5 * time.Minute)
		c.crash()
		c.pass(5 * time.Minute)
		cy.play(playing{Module: "duel", Code: strings.ToLower(code[:3]) + "－" + code[3:], Existing: true})
		c.pass(sessionGrace)
		bo.logIn()
		bo.play(playing{Module: "duel", Code: code, Existing: true})
		cy.wantLog("away bo, back bo")
	},
	"a friend waits no longer than for any away player": func(c *casino) {
		bo, cy := c.visitor("bo"), c.visitor("cy")
		bo.play(playing{Module: "duel", Code: "X"})
		bo.disconnect(0)
		c.pass(2 * time.Minute)
		cy.play(playing{Module: "duel", Code: "X"})
		cy.staysOpenFor(sessionGrace + 10*time.Second)
	},
	"a code is given up after ten minutes": func(c *casino) {
		bo := c.visitor("bo")
		bo.play(playing{Module: "duel", NewCode: true})
		bo.disconnect(0)
		bo.staysOpenFor(10 * time.Minute)
	},
	"a player's oldest empty match makes room": func(c *casino) {
		bo := c.visitor("bo")
		var all []grid.ID
		for i := range authoritative.EmptyPerUserMax + 1 {
			bo.play(playing{Module: "arena", Params: fmt.Sprintf(`{"mode":"%d"}`, i)})
			bo.leave()
			all = append(all, bo.match)
			c.pass(time.Second)
		}
		c.pass(40 * time.Second)
		for i, id := range all {
			bo.match = id
			c.equal(bo.isMatchOpen(), i > 0)
		}
	},
	"options select the match": func(c *casino) {
		bo, cy, di := c.visitor("bo"), c.visitor("cy"), c.visitor("di")
		bo.play(solo)
		cy.play(playing{Module: "arena", Params: `{"mode":"teams"}`})
		di.play(playing{Module: "arena", Params: `{"skin":"red","mode":"solo"}`})
		c.equal(bo.match == cy.match, false)
		c.equal(bo.match == di.match, true)
		tooLong := fmt.Sprintf(`{"mode":%q}`, strings.Repeat("x", authoritative.MatchByValueBytesMax+1))
		for _, params := range []string{"", `{"Mode":"solo"}`, `{"mode":""}`, `{"mode":["solo"]}`, tooLong} {
			for _, code := range []string{"", "unused"} {
				_, err := bo.try(playing{Module: "arena", Params: params, Code: code})
				c.equal(strings.Contains(fmt.Sprint(err), `"mode"`), true)
			}
		}
	},
	"a code needs options only to create its match": func(c *casino) {
		bo, cy := c.visitor("bo"), c.visitor("cy")
		code := bo.play(playing{Module: "arena", Params: solo.Params, NewCode: true})
		cy.play(playing{Module: "arena", Code: code})
		cy.wantLog("join bo, join cy")
	},
	"join sees the party": func(c *casino) {
		bo, cy, di := c.visitor("bo"), c.visitor("cy"), c.visitor("di")
		team := grid.UserID("party", "team")
		_, err := call.Do(c.Context(), c.node.Client, bo.Caller, party.Create,
			&party.SettingsRequest{Party: team, Open: true, Size: 2})
		c.must(err)
		_, err = call.Do(c.Context(), c.node.Client, cy.Caller, party.Join, &party.Request{Party: team})
		c.must(err)
		bo.play(playing{Module: "arena", Params: solo.Params, Party: team})
		c.stopFor(0)
		cy.play(solo)
		di.play(solo)
		di.wantLog(fmt.Sprintf("join bo with %s, join cy with %[1]s, join di", team))
	},
	"a spectator sees only what is for everyone": func(c *casino) {
		bo, eve := c.visitor("bo"), c.visitor("eve")
		bo.play(solo)
		c.must(eve.watch(bo.match, ""))
		bo.send("shout")
		bo.send("whisper")
		bo.wantSeen("common", "secret", "shout", "whisper")
		eve.wantSeen("common", "shout")
		eve.send("shout")
		eve.wantSeen("spectator")
		c.crash()
		bo.wantSeen("common", "secret")
		eve.wantSeen("common")
		bo.wantLog("join bo")
	},
	"spectators have their own limit, and keep no match alive": func(c *casino) {
		bo, cy := c.pair(solo)
		eve, fay, gus := c.visitor("eve"), c.visitor("fay"), c.visitor("gus")
		c.must(eve.watch(bo.match, ""))
		c.must(fay.watch(bo.match, ""))
		c.equal(reasonOf(gus.watch(bo.match, "")), "match.no_spectators")
		c.equal(reasonOf(cy.watch(bo.match, "")), "match.has_seat")
		fay.play(solo) // a spectator takes the last seat
		fay.wantSeen("common", "secret")
		c.must(gus.watch(bo.match, ""))
		for _, v := range []*visitor{bo, cy, fay} {
			v.leave()
		}
		eve.staysOpenFor(100 * time.Second)
	},
	"watching needs the definition's consent, and the code": func(c *casino) {
		bo, eve := c.visitor("bo"), c.visitor("eve")
		bo.play(duel)
		c.equal(reasonOf(eve.watch(bo.match, "")), "match.no_spectators")
		bo.play(playing{Module: "arena", Params: solo.Params, Code: "AB"})
		for _, code := range []string{"", "BA"} {
			c.equal(reasonOf(eve.watch(bo.match, code)), "match.unknown_code")
			_, err := call.Do(c.Context(), c.node.Client, eve.Caller, authoritative.Find,
				&authoritative.FindRequest{Module: "arena", Code: code})
			c.equal(err != nil, true)
		}
		found, err := call.Do(c.Context(), c.node.Client, eve.Caller, authoritative.Find,
			&authoritative.FindRequest{Module: "arena", Code: "a-b"})
		c.must(err)
		c.must(eve.watch(found.ID, "a-b"))
		eve.wantSeen("common")
	},
}

// TestArenaScenarios checks the seats, empty matches and spectators of a real host.
func TestArenaScenarios(t *testing.T) {
	for _, language := range languages {
		for name, run := range arenaScenarios {
			t.Run(language+"/"+name, func(t *testing.T) {
				t.Parallel()
				inCasino(t, language, run)
			})
		}
	}
}
