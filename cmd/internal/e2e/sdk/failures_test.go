package sdk_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/client"
)

func TestFailures(t *testing.T) { testFailures(t, sdks) }

func testFailures(t *testing.T, with []sdk) {
	runScenarios(t, with, []scenario{
		{"resumed session", sdks, resumedSession},
		{"lost replies", sdks, lostReplies},
		{"lost session", sdks, lostSession},
		{"lost ticket", gameSDKs, lostTicket},
		{"changes while offline", gameSDKs, changesWhileOffline},
		{"ended session", sdks, endedSession},
		{"silent connection", sdks, silentConnection},
	})
}

func (s *server) endSession(p *player) {
	n, _ := strconv.ParseUint(p.do("session"), 16, 64)
	_, err := s.backend.EndSession(p.t.Context(), session.EndRequest{User: id(p.user), Session: grid.SessionID(n)})
	program.Must(p.t, err)
}

func giveCoins(backend *client.Client, p *player, n int64) {
	_, err := backend.UpdateWallets(p.t.Context(), wallet.Change{User: id(p.user), Amounts: wallet.Amounts{"coins": n}})
	program.Must(p.t, err)
}

func scoreOf(backend *client.Client, p *player) (score int64) {
	page, err := backend.Owners(p.t.Context(), leaderboard.OwnersRequest{Board: "sum", Owners: []grid.ID{id(p.user)}})
	program.Must(p.t, err)
	return append(page.Records, leaderboard.Record{})[0].Score
}

// together puts the players into one room, one match and one party, which the first of them leads.
func together(match string, players ...*player) {
	players[0].t.Helper()
	room, party := unique(), ""
	for _, p := range players {
		p.do("join", "room", room, "")
		match = p.do("join", "match", match, "")
		party = p.do("join", "party", party, "open")
	}
}

func resumedSession(t *testing.T, d *driver, s *server) {
	first, second := newRelay(t, s.addr), newRelay(t, s.addr)
	second.down.Store(true)
	other, p, late := d.connect(t, s.addr), d.connect(t, first.addr, second.addr), d.connect(t, s.addr)
	together("", other, p, late)
	p.hasMembers("room", other, p, late)
	before := p.do("session")
	var want []string
	var queued *call
	first.offline(p, func() {
		for i := 1; i <= 250; i++ { // more than two pages
			want = append(want, fmt.Sprintf("%s m%d", other.do("say", fmt.Sprint("m", i)), i))
		}
		late.do("close")
		queued = p.start("say", "back")
		second.down.Store(false)
		queued.value()
	})
	p.sees("message ", append(want, "251 back")...)
	p.gets(before, "session")
	for _, kind := range []string{"room", "match", "party"} {
		p.hasMembers(kind, other, p)
	}
	other.do("send", "match", "1", "still there")
	p.sees("match data ", "1 still there")
	p.sees("state ", "reconnecting", "connected")
}

func lostReplies(t *testing.T, d *driver, s *server) {
	r := newRelay(t, s.addr)
	p := d.connect(t, r.addr)
	giveCoins(s.backend, p, 10)
	coins := func() int64 {
		amounts, err := s.backend.Wallet(t.Context(), id(p.user))
		program.Must(t, err)
		return amounts["coins"]
	}
	r.mute()
	score, payment := p.start("submit", "sum", "5"), p.start("call", "pay", `"a"`, "")
	program.Eventually(t, "both have arrived", func() bool { return scoreOf(s.backend, p) == 5 && coins() == 9 })
	r.cut()
	if got := score.value(); got != "5" {
		t.Errorf("the resent score gave %s", got)
	}
	payment.fails("UNAVAILABLE", true)
	p.gets("6", "submit", "sum", "1")

	r.mute()
	payment = p.start("call", "pay", `"b"`, "idempotent")
	program.Eventually(t, "the payment has arrived", func() bool { return coins() == 8 })
	r.cut()
	if got := payment.value(); got != "7" {
		t.Errorf("the call that claims to be idempotent left %s coins, want it to run again", got)
	}

	r.mute()
	score = p.start("submit", "sum", "1")
	program.Eventually(t, "the score has arrived", func() bool { return scoreOf(s.backend, p) == 7 })
	p.do("abort")
	score.fails("CANCELLED", true)
}

func lostSession(t *testing.T, d *driver, s *server) {
	r := newRelay(t, s.addr)
	other, p := d.connect(t, s.addr), d.connect(t, r.addr)
	together(strings.Trim(p.do("call", "echo", "{}", ""), `"`), other, p)
	var queued *call
	r.offline(p, func() {
		s.endSession(p)
		other.hasMembers("match", other)
		other.do("say", "gone?")
		queued = p.start("say", "back") // must wait until the room is joined again
	})
	queued.value()
	p.sees("sessionLost", "")
	p.sees("party close", "")
	p.sees("message ", "1 gone?", "2 back")
	other.hasMembers("match", other, p)
	other.hasMembers("party", other)
	other.do("send", "match", "1", "welcome")
	p.sees("match data ", "1 welcome")
}

func lostTicket(t *testing.T, d *driver, s *server) {
	r, pool := newRelay(t, s.addr), unique()
	p := d.connect(t, r.addr)
	search := p.start("matchmake", pool, "2")
	p.await(func() bool { return strings.Contains(p.do("op", "matchmaker.get", "{}"), "-") },
		func() string { return "no ticket" })
	r.offline(p, func() { s.endSession(p) })
	p.sees("sessionLost", "")
	if match := d.connect(t, s.addr).do("matchmake", pool, "2"); search.value() != match {
		t.Error("the players are in different matches")
	}
}

func changesWhileOffline(t *testing.T, d *driver, s *server) {
	r := newRelay(t, s.addr)
	leader, p := d.connect(t, s.addr), d.connect(t, r.addr)
	room, party, asker := unique(), leader.do("join", "party", "", ""), p.do("session")
	match := p.do("join", "match", "", "")
	leader.do("join", "room", room, "")
	p.do("join", "room", room, "")
	joining := p.start("join", "party", party, "")
	leader.sees("request ", asker)
	r.offline(p, func() {
		p.start("say", "one")
		p.start("say", "two")
		p.start("leave", "room") // must not overtake the messages
		leader.do("decline", asker)
		matchID := id(match)
		_, err := s.backend.LeaveFor(t.Context(),
			session.LeaveRequest{User: id(p.user), Key: string(grid.AppendKey(nil, grid.StreamMatch, matchID[:]))})
		program.Must(t, err)
	})
	leader.sees("message ", "1 one", "2 two")
	leader.hasMembers("room", leader)
	p.sees("match close", "") // a kick is not undone
	leader.sees("request ", asker, asker)
	leader.do("decline", asker)
	joining.fails("PERMISSION_DENIED", false)
}

func endedSession(t *testing.T, d *driver, s *server) {
	p := d.connect(t, s.addr)
	p.do("join", "room", unique(), "")
	s.endSession(p)
	p.sees("state ", "closed")
	p.sees("room close", "")
	if a := p.start("submit", "sum", "1").wait(); a.Error == nil || a.Error.Unknown {
		t.Errorf("a write after the end gave %+v", a)
	}
}

func silentConnection(t *testing.T, d *driver, s *server) {
	r := newRelay(t, s.addr)
	var p *player
	program.Eventually(t, "a hello is answered within a second", func() bool {
		var c *call
		p, c = d.dial(t, login{patience: time.Second}, r.addr)
		return c.wait().Error == nil
	})
	r.mute()
	p.gets("3", "submit", "sum", "3")
}

// TestTLS logs in over HTTPS and then connects with TLS, and rejects a certificate that it does not trust.
func TestTLS(t *testing.T) {
	t.Parallel()
	peer := program.PeerCertificate(t)
	certificate, key := peer[1], peer[5]
	addr := program.Serve(t, t.TempDir(), "--tls-cert-file", certificate, "--tls-key-file", key, "--log-level", "error",
		"--hello-timeout", "1m") // on a busy machine, .NET is slow to check its first certificate
	for _, s := range slices.Concat(gameSDKs, onMono("jit")) {
		t.Run(s.name, func(t *testing.T) {
			if strings.Contains(s.name, "full-aot") {
				t.Skip("Mono's own TLS library needs the JIT compiler")
			}
			url := map[string]string{"ws://": "wss://", "tcp://": "tls://"}[s.scheme] + addr
			_, c := s.start(t).dial(t, login{}, url)
			c.fails("UNAVAILABLE", false)
			d := s.start(t, "NODE_EXTRA_CA_CERTS="+certificate, "TRUSTED_CERTIFICATE="+certificate)
			if strings.HasPrefix(s.name, "mono") && s.scheme == "ws://" { // its WebSocket ignores the game's check
				_, c = d.dial(t, login{}, url)
				c.fails("FAILED_PRECONDITION", false)
				return
			}
			d.logIn(t, login{apiKey: "defaultkey"}, url).do("save", "slot", "{}", "")
			if s.scheme == "tcp://" { // a game's transport that trusts every certificate
				s.start(t, "OWN_TRANSPORT=1").connect(t, url).do("save", "slot", "{}", "")
				_, c = s.start(t, "OWN_TRANSPORT=1", "TRUSTED_CERTIFICATE="+certificate).dial(t, login{}, url)
				c.fails("FAILED_PRECONDITION", false)
			}
		})
	}
}
