package sdk_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
)

// shares waits until the player's shared state has exactly these players, who have each joined once.
func (p *player) shares(rang int, players ...*player) {
	p.t.Helper()
	var seats []string
	for _, seated := range players {
		seats = append(seats, fmt.Sprintf(`%q:{"joins":1}`, seated.user))
	}
	want := canonical(fmt.Sprintf(`{"rang":%d,"seats":{%s}}`, rang, strings.Join(seats, ",")))
	p.await(func() bool { return canonical(p.do("shared")) == want },
		func() string { return fmt.Sprintf("the state is %s, want %s", p.do("shared"), want) })
}

func TestPlay(t *testing.T) { testPlay(t, sdks) }

func testPlay(t *testing.T, with []sdk) {
	addr := program.Serve(t, t.TempDir(), "--script-dir", "testdata/play", "--script-timeout", "1m",
		"--log-level", "error")
	each(t, with, func(t *testing.T, d *driver) {
		for _, language := range []string{"js", "lua"} {
			t.Run("codes in "+language, func(t *testing.T) { testCodes(t, d, addr, language) })
			t.Run("messages in "+language, func(t *testing.T) { testMessages(t, d, addr, language) })
			t.Run("a new tab in "+language, func(t *testing.T) { testNewTab(t, d, addr, language) })
		}
		t.Run("only offered matches", func(t *testing.T) {
			p := d.connect(t, addr)
			for _, name := range []string{"secret", "constructor", "throng", ""} {
				p.start("join", "play", name, "").fails("NOT_FOUND", false)
			}
			p.start("join", "play", "js", " ").fails("INVALID_ARGUMENT", false)
		})
		t.Run("a party sits together", func(t *testing.T) {
			ada, bo, cy := d.connect(t, addr), d.connect(t, addr), d.connect(t, addr)
			code := unique()
			bo.do("join", "party", ada.do("join", "party", "", "open"), "")
			ada.hasMembers("party", ada, bo)
			id := ada.do("join", "partyPlay", "js", code)
			cy.start("join", "play", "js", code).fails("FAILED_PRECONDITION", false)
			bo.sees("seated ", "js "+code)
			bo.gets(id, "join", "play", "js", code)
		})
	})
}

// The Go SDK is left out, because it cannot tell an empty code from none.
func TestEmptyCodeIsNoPublicMatch(t *testing.T) {
	addr := program.Serve(t, t.TempDir(), "--script-dir", "testdata/play", "--script-timeout", "1m",
		"--log-level", "error")
	each(t, gameSDKs, func(t *testing.T, d *driver) {
		ada, bo := d.connect(t, addr), d.connect(t, addr)
		ada.start("join", "playCode", "js", "").fails("INVALID_ARGUMENT", false)
		ada.start("join", "playExisting", "js", "").fails("NOT_FOUND", false)

		// A party's members pass on the event's code, which is empty for a public match.
		bo.do("join", "party", ada.do("join", "party", "", "open"), "")
		ada.hasMembers("party", ada, bo)
		id := ada.do("join", "partyPlay", "js", "")
		bo.sees("seated ", "js ")
		bo.gets(id, "join", "playSeated", "js", "")
	})
}

func TestNewAndExistingCodes(t *testing.T) { testNewAndExistingCodes(t, sdks) }

func testNewAndExistingCodes(t *testing.T, with []sdk) {
	addr := program.Serve(t, t.TempDir(), "--script-dir", "testdata/play", "--script-timeout", "1m",
		"--log-level", "error")
	each(t, with, func(t *testing.T, d *driver) {
		ada, bo := d.connect(t, addr), d.connect(t, addr)
		f := bo.start("join", "playExisting", "js", unique()).fails("NOT_FOUND", false)
		if f.Reason != "match.unknown_code" {
			t.Errorf("a mistyped code gives %+v", f)
		}
		id := ada.do("join", "playNew", "js", "")
		bo.gets(id, "join", "playExisting", "js", strings.ToLower(ada.do("code")))
		bo.gets(ada.do("code"), "code")

		bo.do("join", "party", ada.do("join", "party", "", "open"), "")
		ada.hasMembers("party", ada, bo)
		id = ada.do("join", "partyPlayNew", "js", "")
		bo.sees("seated ", "js "+ada.do("code"))
		bo.gets(id, "join", "play", "js", ada.do("code"))
	})
}

// TestWaitingPlayerIsMoved checks that play lets the server move a player. An unused reservation separates two players,
// and only one of them has joined through play.
func TestWaitingPlayerIsMoved(t *testing.T) { testWaitingPlayerIsMoved(t, sdks) }

func testWaitingPlayerIsMoved(t *testing.T, with []sdk) {
	each(t, with, func(t *testing.T, d *driver) {
		dir := t.TempDir()
		addr := program.Serve(t, dir, "--script-dir", "testdata/play", "--script-timeout", "1m", "--log-level", "error")
		backend := program.DialBackend(t, addr, dir)
		ada, bo, absent := d.connect(t, addr), d.connect(t, addr), d.connect(t, addr)
		first, err := backend.SeatPlayers(t.Context(),
			authoritative.PlayRequest{Module: "js", Users: []grid.ID{id(ada.user), id(absent.user)}})
		program.Must(t, err)
		ada.do("join", "match", first.String(), "")
		bo.do("join", "play", "js", "")
		bo.sees("ended match ", "match.reseated ")
		bo.gets(first.String(), "join", "play", "js", "")
		ada.sees("match close")
	})
}

func testCodes(t *testing.T, d *driver, addr, name string) {
	ada, bo, cy := d.connect(t, addr), d.connect(t, addr), d.connect(t, addr)
	code := unique()
	id := ada.do("join", "play", name, code)
	if f := cy.start("join", "match", id, "").fails("PERMISSION_DENIED", false); f.Reason != "match.no_seat" {
		t.Errorf("a stranger gets %+v", f)
	}
	bo.gets(id, "join", "play", name, " "+strings.ToUpper(code[:3])+"\u00a0"+code[3:]+"\n")
	if f := cy.start("join", "play", name, code).fails("FAILED_PRECONDITION", false); f.Reason != "match.full" {
		t.Errorf("a third player gets %+v", f)
	}
	ada.shares(0, ada, bo)

	ada.do("tell", "lock", "null")
	bo.sees("named echo ", `"locked"`)
	bo.do("leave", "match")
	ada.shares(0, ada)
	cy.start("join", "play", name, code).fails("FAILED_PRECONDITION", false)

	ada.do("tell", "end", "null")
	ada.sees("ended match ", "match.finished over")
	cy.await(func() bool { return cy.start("join", "play", name, code).wait().Error == nil },
		func() string { return "the code is not free" })
	cy.shares(0, cy)
}

func testMessages(t *testing.T, d *driver, addr, name string) {
	ada, bo := d.connect(t, addr), d.connect(t, addr)
	code := unique()
	bo.gets(ada.do("join", "play", name, code), "join", "play", name, code)
	const value = `{"__proto__":{"list":[1,-200,0.25,5000000000,true,"Zoë"]}}`
	ada.do("tell", "toString", "1")
	ada.do("tell", "fail", "null")
	ada.do("send", "match", "-4", `["echo"`)
	ada.do("send", "match", "7", "x")
	ada.do("tell", "echo", value)
	ada.do("send", "match", "-4", `["echo", 2.0]`)
	ada.do("tell", "constructor", "null")
	ada.sees("named ", "echo "+value, "echo 2", `constructor {"__proto__":1}`)
	ada.sees("error the match has rejected the message ",
		`"toString": the match has no message with this name`, `"fail": not your turn`,
		`"?": malformed message: unexpected end of JSON input`,
		`"?": the match takes named messages, not the op code 7`)
	bo.sees("named ", `constructor {"__proto__":1}`)
	bo.sees("error")
}

func testNewTab(t *testing.T, d *driver, addr, name string) {
	device := login{provider: "device", secret: unique()}
	link := newRelay(t, addr)
	first, bo := d.logIn(t, device, link.addr), d.connect(t, addr)
	code := unique()
	id := first.do("join", "play", name, code)
	bo.gets(id, "join", "play", name, code)

	link.down.Store(true)
	link.cut()
	bo.sees("presence match away ", first.user)
	second := d.logIn(t, device, addr)
	second.gets(id, "join", "play", name, code)
	third := d.logIn(t, device, addr)
	third.gets(id, "join", "play", name, code)
	second.sees("match close", "")

	link.down.Store(false)
	first.sees("match close", "") // the old tab must not take the seat back
	third.do("tell", "ring", "0.1")
	bo.shares(1, first, bo)
}
