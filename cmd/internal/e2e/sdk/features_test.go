package sdk_test

import (
	"encoding/json"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/gobwas/ws/wsutil"
	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/purchase/storetest"
	"github.com/thronggrid/throng/netio/social/socialtest"
)

const (
	modules   = "testdata/modules"
	jwtSecret = "a secret of at least thirty-two bytes"
)

// server is a single node with the test modules.
type server struct {
	addr    string
	backend *client.Client
	stores  *storetest.Server
}

type scenario struct {
	name string
	sdks []sdk
	run  func(*testing.T, *driver, *server)
}

// runScenarios runs the scenarios on one server, with one driver for each SDK.
func runScenarios(t *testing.T, with []sdk, all []scenario) {
	s, dir := &server{stores: storetest.New(t)}, t.TempDir()
	s.addr = program.Serve(t, dir, append(s.stores.Flags(t), "--script-dir", modules, "--log-level", "error",
		"--session-grace", "10m",
		"--jwt-key-file", writeFile(t, t.TempDir(), "jwt", jwtSecret),
		"--facebook-instant-secret-file", writeFile(t, t.TempDir(), "instant", socialtest.Secret))...)
	s.backend = program.DialBackend(t, s.addr, dir)
	each(t, with, func(t *testing.T, d *driver) {
		for _, c := range all {
			if len(c.sdks) == len(sdks) || d.isForGames() {
				t.Run(c.name, func(t *testing.T) { c.run(t, d, s) })
			}
		}
	})
}

func TestFeatures(t *testing.T) { testFeatures(t, sdks) }

func testFeatures(t *testing.T, with []sdk) {
	runScenarios(t, with, []scenario{
		{"logins", sdks, logins},
		{"logins over HTTP", gameSDKs, httpLogins},
		{"storage and scores", sdks, storageAndScores},
		{"functions", sdks, functions},
		{"rooms", sdks, rooms},
		{"group chat", sdks, groupChat},
		{"tournament", gameSDKs, tournament},
		{"statuses", sdks, statuses},
		{"authoritative match", sdks, authoritativeMatch},
		{"turn-based match", sdks, turnBasedMatch},
		{"party and matchmaker", sdks, partyAndMatchmaker},
		{"cancelled search", gameSDKs, cancelledSearch},
		{"with Nakama's clients", sdks, withNakama},
		{"purchases", gameSDKs, purchases},
		{"profiles", gameSDKs, profiles},
		{"default fields", gameSDKs, defaultFields},
	})
}

func signedJWT(t *testing.T, subject string, life time.Duration) string {
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256,
		jwt.MapClaims{"sub": subject, "exp": time.Now().Add(life).Unix()}).SignedString([]byte(jwtSecret))
	program.Must(t, err)
	return token
}

func logins(t *testing.T, d *driver, s *server) {
	nobody := program.FreeAddr(t)
	for _, l := range []login{
		{provider: "device", secret: unique()},
		{provider: "custom", secret: unique()},
		{provider: "jwt", secret: signedJWT(t, unique(), time.Hour)},
		{provider: "email", secret: unique() + "@example.com", second: `pass "word" ü`},
	} {
		if a, b := d.logIn(t, l, s.addr), d.logIn(t, l, nobody, s.addr); a.user != b.user {
			t.Errorf("two %s logins gave the users %s and %s", l.provider, a.user, b.user)
		}
	}
	_, c := d.dial(t, login{provider: "jwt", secret: signedJWT(t, unique(), -time.Hour)}, s.addr)
	c.fails("UNAUTHENTICATED", false)
	_, c = d.dial(t, login{}, nobody)
	c.fails("UNAVAILABLE", false)
	_, c = d.dial(t, login{}, "ftp://127.0.0.1")
	c.fails("INVALID_ARGUMENT", false)
}

func httpLogins(t *testing.T, d *driver, s *server) {
	device, instant := unique(), unique()
	direct := d.logIn(t, login{provider: "device", secret: device}, s.addr)
	direct.start("link", "custom", unique()).fails("FAILED_PRECONDITION", false)
	p := d.logIn(t, login{provider: "device", secret: device, apiKey: "defaultkey"}, s.addr)
	p.do("link", "facebookInstant", socialtest.PlayerInfo(instant, time.Now()))
	token, refresh, _ := strings.Cut(p.do("tokens"), " ")
	for _, l := range []login{
		{provider: "facebookInstant", secret: socialtest.PlayerInfo(instant, time.Now().Add(-time.Second))},
		{provider: "token", secret: token},
		{provider: "token", secret: token + "x", second: refresh}, // the SDK must refresh a rejected token
		{provider: "jwtSource", secret: signedJWT(t, "", -time.Hour), second: signedJWT(t, device, time.Hour)},
	} {
		if again := d.logIn(t, l, s.addr); again.user != direct.user && l.provider != "jwtSource" {
			t.Errorf("a %s login gave the user %s, want %s", l.provider, again.user, direct.user)
		}
	}
	_, c := d.dial(t, login{provider: "device", secret: device, apiKey: "wrong"}, s.addr)
	if e := c.fails("UNAUTHENTICATED", false); !strings.Contains(e.Message, "api_key") {
		t.Errorf("a wrong API key gave %q", e.Message)
	}
	_, c = d.dial(t, login{provider: "token", secret: token + "x", second: refresh + "x"}, s.addr)
	c.fails("UNAUTHENTICATED", false)
}

func storageAndScores(t *testing.T, d *driver, s *server) {
	p := d.connect(t, s.addr)
	const value = `{"name":"Zoë 🎮"}`
	p.gets("", "load", "slot")
	version := p.do("save", "slot", value, "*")
	p.gets(value, "load", "slot")
	p.start("save", "slot", "{}", "*").fails("FAILED_PRECONDITION", false)
	p.do("save", "slot", "{}", version)
	p.start("save", "slot", `{"a":"`+strings.Repeat("a", 70_000)+`"}`, "").fails("INVALID_ARGUMENT", false)

	p.gets("9007199254740993", "submit", "sum", "9007199254740993")
	p.gets("9223372036854775807", "submit", "sum", "9214364837600034814")
	p.start("submit", "sum", "1").fails("OUT_OF_RANGE", false)
	if e := p.start("submit", "none", "1").fails("NOT_FOUND", false); e.Reason != "board.not_found" {
		t.Errorf("the reason is %q", e.Reason)
	}
	d.connect(t, s.addr).gets("-9007199254740993", "submit", "sum", "-9007199254740993")
}

func functions(t *testing.T, d *driver, s *server) {
	p := d.connect(t, s.addr)
	if e := p.start("call", "refuse", "{}", "").fails("FAILED_PRECONDITION", false); e.Message != "not today" {
		t.Errorf("the message is %q", e.Message)
	}
	p.do("call", "notify", `"gift"`, "")
	p.sees("notification ", "gift")
	p.do("close")
	p.start("call", "notify", `"late"`, "").fails("CANCELLED", false)
	program.Eventually(t, "close has ended the session", func() bool {
		online, err := s.backend.Sessions(t.Context(), session.ListRequest{User: id(p.user)})
		return err == nil && len(online.Sessions) == 0
	})
}

func rooms(t *testing.T, d *driver, s *server) {
	a, b, c, room := d.connect(t, s.addr), d.connect(t, s.addr), d.connect(t, s.addr), "ü "+unique()
	a.do("join", "room", room, "")
	a.start("join", "room", room, "").fails("ALREADY_EXISTS", false)
	a.gets("1", "say", "one")
	b.do("join", "room", room, "")
	c.do("join", "room", room, "100")
	a.hasMembers("room", a, b, c)
	b.do("say", "\ufefftwo 🎮")
	a.sees("message ", "1 one", "2 \ufefftwo 🎮")
	b.sees("message ", "2 \ufefftwo 🎮")
	c.sees("message ", "1 one", "2 \ufefftwo 🎮")
	b.do("edit", "2", "2")
	a.sees("change ", "2 2")
	b.do("signal", "typing")
	a.sees("signal ", "typing")
	b.do("leave", "room")
	c.do("close")
	a.hasMembers("room", a)

	a.do("leave", "room")
	a.do("join", "direct", b.user, "")
	b.do("join", "direct", a.user, "")
	a.do("say", "psst")
	b.sees("message ", "2 \ufefftwo 🎮", "1 psst")
}

func groupChat(t *testing.T, d *driver, s *server) {
	owner, p := d.connect(t, s.addr), d.connect(t, s.addr)
	created, err := s.backend.CreateGroup(t.Context(),
		group.CreateRequest{User: id(owner.user), Name: unique(), Open: true})
	program.Must(t, err)
	owner.do("join", "group", created.ID.String(), "")
	p.start("join", "group", created.ID.String(), "").fails("INVALID_ARGUMENT", false) // Nakama's code
	program.Must(t, s.backend.JoinGroup(t.Context(), created.ID, id(p.user)))
	p.do("join", "group", created.ID.String(), "")
	owner.hasMembers("room", owner, p)
	owner.sees("message "+p.do("say", "hello")+" ", "hello")
	program.Must(t, s.backend.LeaveGroup(t.Context(), created.ID, id(p.user)))
	p.sees("room close", "")
}

func tournament(t *testing.T, d *driver, s *server) {
	p := d.connect(t, s.addr)
	cup := p.do("call", "tournament", `"`+unique()+`"`, "")
	write := func() *call { return p.start("op", "tournament.write", `{"board":`+cup+`,"score":7}`) }
	refused := func(reason string) {
		t.Helper()
		if a := write().wait(); a.Error == nil || a.Error.Reason != reason {
			t.Errorf("got %q and %+v, want %s", a.Value, a.Error, reason)
		}
	}
	refused("tournament.not_joined")
	p.do("op", "tournament.join", `{"board":`+cup+`}`)
	if got := write().value(); !strings.Contains(got, `"rank":1`) || !strings.Contains(got, p.user) {
		t.Errorf("the record is %s", got)
	}
	refused("tournament.no_attempts")
}

func statuses(t *testing.T, d *driver, s *server) {
	r := newRelay(t, s.addr)
	star, fan := d.connect(t, s.addr), d.connect(t, r.addr)
	star.do("setStatus", "idle")
	fan.do("follow", star.user)
	fan.gets("idle", "status")
	r.offline(fan, func() { star.do("setStatus", "busy") })
	fan.until("busy", "status")
	star.do("close")
	fan.until("offline", "status")
}

func authoritativeMatch(t *testing.T, d *driver, s *server) {
	a, b := d.connect(t, s.addr), d.connect(t, s.addr)
	match := strings.Trim(a.do("call", "echo", "{}", ""), `"`)
	a.do("join", "match", match, "")
	b.start("join", "match", match, "wrong").fails("PERMISSION_DENIED", false)
	b.do("join", "match", match, "")
	a.hasMembers("match", a, b)
	a.do("send", "match", "7", "hello")
	a.sees("match data ", "7 hello")
	b.sees("match data ", "7 hello")
}

func turnBasedMatch(t *testing.T, d *driver, s *server) {
	r := newRelay(t, s.addr)
	a, b := d.connect(t, s.addr), d.connect(t, r.addr)
	match := strings.Trim(a.do("call", "challenge", `"`+b.user+`"`, ""), `"`)
	for _, p := range []*player{a, b} {
		p.do("join", "turn", match, "")
		p.until(`{"sum":0}`, "view")
	}
	b.start("play", "1").fails("FAILED_PRECONDITION", false)
	r.offline(b, func() { a.gets(`{"sum":2}`, "play", "2") })
	b.until(`{"sum":2}`, "view")
	b.gets(`{"sum":5}`, "play", "3")
	a.until(`{"sum":5}`, "view")
}

func partyAndMatchmaker(t *testing.T, d *driver, s *server) {
	leader, friend, stranger := d.connect(t, s.addr), d.connect(t, s.addr), d.connect(t, s.addr)
	party := leader.do("join", "party", "", "")
	joining := friend.start("join", "party", party, "")
	leader.sees("request ", friend.do("session"))
	declined := stranger.start("join", "party", party, "")
	leader.sees("request ", friend.do("session"), stranger.do("session"))
	leader.do("accept", friend.do("session"))
	leader.do("decline", stranger.do("session"))
	joining.value()
	declined.fails("PERMISSION_DENIED", false)
	leader.hasMembers("party", leader, friend)
	friend.do("send", "party", "1", "ready")
	leader.sees("party data ", "1 ready")

	var match string
	for range 2 { // the second round needs the confirmations of the first
		pool := unique()
		first := stranger.start("matchmake", pool, "3")
		match = leader.do("matchmake", pool, "3")
		if others := []string{first.value(), friend.do("matched")}; others[0] != match || others[1] != match {
			t.Fatalf("the players were sent to %s and %s", match, others)
		}
	}
	leader.do("join", "match", match, "")
	stranger.do("join", "match", match, "")
	leader.do("send", "match", "-9007199254740993", "go")
	stranger.sees("match data ", "-9007199254740993 go")
	leader.do("leave", "party")
	friend.until("true", "leading")
	friend.hasMembers("party", friend)
}

func cancelledSearch(t *testing.T, d *driver, s *server) {
	p := d.connect(t, s.addr)
	tickets := func(want int) {
		t.Helper()
		p.await(func() bool { return strings.Count(p.do("op", "matchmaker.get", "{}"), "-") == 4*want },
			func() string { return fmt.Sprint("want ", want, " tickets") })
	}
	search := p.start("matchmake", unique(), "2")
	tickets(1)
	p.do("abort")
	if a := search.wait(); a.Error == nil || a.Error.Code != "CANCELLED" {
		t.Errorf("the search ended with %+v", a)
	}
	tickets(0)
}

// nakamaSocket is the realtime socket of a player on one of Nakama's SDKs.
type nakamaSocket struct {
	t *testing.T
	net.Conn
}

// exchange sends a message unless it is empty, and waits for one that contains the wanted text.
func (s nakamaSocket) exchange(send, want string) {
	s.t.Helper()
	if send != "" {
		program.Must(s.t, wsutil.WriteClientText(s, []byte(send)))
	}
	for heard := ""; !strings.Contains(heard, want); {
		text, err := wsutil.ReadServerText(s)
		if heard += string(text); err != nil {
			s.t.Fatalf("%v; want %s in %s", err, want, heard)
		}
	}
}

func openNakama(t *testing.T, addr string) nakamaSocket {
	conn, err := program.DialWebSocket(t.Context(), "ws://"+addr+"/ws?token="+program.LoginAs(t, addr, unique(), ""))
	program.Must(t, err)
	program.Must(t, conn.SetDeadline(time.Now().Add(program.Patience)))
	t.Cleanup(func() { conn.Close() })
	return nakamaSocket{t, conn}
}

func withNakama(t *testing.T, d *driver, s *server) {
	socket, p, room := openNakama(t, s.addr), d.connect(t, s.addr), unique()

	p.do("join", "room", room, "")
	socket.exchange(`{"cid":"1","channel_join":{"target":"`+room+`","type":1,"persistence":true}}`, p.user)
	socket.exchange(`{"channel_message_send":{"channel_id":"2...`+room+`","content":"{\"a\":1}"}}`, "")
	p.sees("message ", `1 {"a":1}`)
	p.do("say", `{"b":2}`)
	socket.exchange("", `{\"b\":2}`)

	match := p.do("join", "match", "", "") + "."
	socket.exchange(`{"cid":"3","match_join":{"match_id":"`+match+`"}}`, p.user)
	p.do("send", "match", "5", "ping")
	socket.exchange("", `"data":"cGluZw=="`)
	socket.exchange(`{"match_data_send":{"match_id":"`+match+`","op_code":"6","data":"cG9uZw=="}}`, "")
	p.sees("match data ", "6 pong")
}

func purchases(t *testing.T, d *driver, s *server) {
	p := d.logIn(t, login{apiKey: "defaultkey"}, s.addr)
	huawei, signature := s.stores.SellHuawei(unique())
	for _, receipt := range [][]string{
		{"apple", s.stores.Transaction(unique()), ""},
		{"google", s.stores.SellGoogle(unique()), ""},
		{"huawei", huawei, signature},
		{"samsung", s.stores.SellSamsung(unique()), ""},
		{"facebookInstant", storetest.FacebookReceipt(storetest.Secret, unique()), ""},
	} {
		p.gets("gems false", "purchase", receipt...)
		p.gets("gems true", "purchase", receipt...)
	}
	p.start("purchase", "facebookInstant", storetest.FacebookReceipt("forged", unique()), "").
		fails("FAILED_PRECONDITION", false)
	month := s.stores.Transaction(unique(), storetest.Object{"productId": "month",
		"type": "Auto-Renewable Subscription", "expiresDate": time.Now().Add(time.Hour).UnixMilli()})
	p.gets("month true; month", "subscribe", month)
}

func profiles(t *testing.T, d *driver, s *server) {
	p, friend, name := d.logIn(t, login{apiKey: "defaultkey"}, s.addr), d.connect(t, s.addr), unique()
	giveCoins(s.backend, p, 7)
	friend.do("op", "account.rename", `{"name":"friend-`+name+`"}`)
	p.do("op", "friend.add", `{"users":["`+friend.user+`"]}`)
	var created struct{ Group struct{ ID string } }
	program.Must(t, json.Unmarshal([]byte(p.do("op", "group.create", `{"name":"`+name+`"}`)), &created))
	p.gets("Zoë Oslo 7 device friend-"+name+" "+name, "profile", name, created.Group.ID)
	if a := p.start("importFriends", "steam", "ticket").wait(); a.Error == nil ||
		!strings.Contains(a.Error.Message, "Steam") {
		t.Errorf("a server without Steam gave %+v", a.Error)
	}
	p.do("join", "party", "", "")
	p.gets("true x", "configure")
	match := p.do("join", "named", "ü "+name, "")
	socket := openNakama(t, s.addr)
	socket.exchange(`{"cid":"1","match_create":{"name":"ü `+name+`"}}`, match)
}

// defaultFields checks that the server accepts requests that set only their required fields.
func defaultFields(t *testing.T, d *driver, s *server) {
	p, friend := d.connect(t, s.addr), d.connect(t, s.addr)
	p.do("submit", "sum", "1")
	p.do("save", "slot", "{}", "")
	for _, r := range [][3]string{
		{"board.page", `{"board":"sum"}`, `"rank":1`},
		{"board.around", `{"board":"sum"}`, p.user},
		{"storage.list", `{"owner":"` + p.user + `"}`, `"read":"owner"`},
		{"account.find", `{}`, p.user},
		{"wallet.get", `{}`, `"amounts":{}`},
		{"friend.add", `{"users":["` + friend.user + `"]}`, ""},
		{"friend.list", `{"state":"sent"}`, friend.user},
		{"group.create", `{"name":"` + unique() + `"}`, p.user},
		{"group.places", `{}`, `"state":"superadmin"`},
		{"group.list", `{}`, `"groups":[{`},
		{"chat.history", `{"stream":"room:none"}`, `"last":0`},
		{"event.publish", `{"name":"level_up"}`, ""},
		{"notification.list", `{}`, `"notifications":[`},
		{"tournament.list", `{}`, `"tournaments":[`},
		{"turn.list", `{}`, `"matches":[]`},
		{"match.list", `{}`, `"entries":[`},
		{"party.list", `{}`, `"entries":[`},
	} {
		if got := p.do("op", r[0], r[1]); !strings.Contains(got, r[2]) {
			t.Errorf("%s: got %s, want %s in it", r[0], got, r[2])
		}
	}
}
