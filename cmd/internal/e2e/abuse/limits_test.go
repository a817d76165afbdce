package abuse

import (
	"bytes"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// startLimited starts a server with low limits.
func startLimited(t *testing.T, helloTimeout string) *victim {
	v := &victim{t: t, dir: t.TempDir()}
	v.addr, v.process = program.Start(t, v.dir,
		"--connections-max=24", "--connections-per-ip-max=10", "--connections-per-ip-exempt=none",
		"--unauthenticated-max=16", "--hello-timeout="+helloTimeout, "--frame-bytes-max=4KiB",
		"--session-requests-per-second=1", "--session-requests-burst=50",
		"--user-requests-per-second=1", "--user-requests-burst=70",
		"--chat-content-bytes-max=8", "--status-bytes-max=8", "--board-metadata-bytes-max=8",
		"--record-metadata-bytes-max=8", "--page-records-max=2", "--stripes-max=2",
		"--streams-per-session-max=2")
	return v
}

// TestLimitsOfClients exceeds each limit of a server configured with low limits. The client must get an error that
// names the configuration key, or the right close reason, and the server must recover afterwards.
func TestLimitsOfClients(t *testing.T) {
	t.Parallel()
	v := startLimited(t, "20s") // longer than a stall, but a silent client is rejected only after a twentieth of it
	inside := (&abuser{T: t, victim: v}).login()
	for i, c := range []struct {
		name string
		do   func(*abuser)
	}{
		{"connections of an address", crowd},
		{"connections", fill},
		{"requests of a session", askTooFast},
		{"requests of a user", askTooFastTogether},
		{"writes that wait", writeTooMany},
		{"bytes of a frame", sendLargeFrames},
		{"what comes into the state", bringTooMuch},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := &abuser{T: t, victim: v, from: net.IPv4(127, 1, byte(i), 1)}
			c.do(a)
			inside.ping()
			if m := v.memory(t); m > memoryMax {
				t.Errorf("the server used %d MB, want at most %d", m, memoryMax)
			}
		})
	}
}

func crowd(a *abuser) {
	first := a.login()
	for range 9 {
		a.login().ping()
	}
	a.dial().goodbye(wire.Overloaded)
	(&abuser{T: a.T, victim: a.victim, from: net.IPv4(127, 2, 0, 1)}).login().ping()
	first.Close()
	a.awaitLogin().ping()
}

func fill(a *abuser) {
	var last *guest
	for i, dials := 0, 0; dials < 23; i++ { // one connection is already open
		own := &abuser{T: a.T, victim: a.victim, from: net.IPv4(127, 3, byte(i), 1)}
		for range min(9, 23-dials) {
			last = own.awaitLogin() // the previous test's connections may still be closing
			dials++
		}
	}
	a.dial().goodbye(wire.Overloaded)
	last.ping()
	last.Close()
	a.awaitLogin().ping()
}

// TestNoSessionInTime has its own server, so that other tests' logins do not have to beat its short hello timeout.
func TestNoSessionInTime(t *testing.T) {
	t.Parallel()
	v := startLimited(t, "4s")
	inside := (&abuser{T: t, victim: v}).awaitLogin()
	a := &abuser{T: t, victim: v, from: net.IPv4(127, 1, 0, 1)}
	other := &abuser{T: a.T, victim: a.victim, from: net.IPv4(127, 4, 0, 1)}
	var all []*guest
	for range 9 {
		all = append(all, a.dial(), other.dial())
	}
	for _, g := range all {
		g.goodbye(wire.HelloLate, wire.Overloaded)
	}
	a.awaitLogin().ping()
	inside.ping()
	if m := v.memory(t); m > memoryMax {
		t.Errorf("the server used %d MB, want at most %d", m, memoryMax)
	}
}

// refusals sends n requests and returns how many were rejected. Each rejection must contain the given text.
func (a *abuser) refusals(g *guest, kind grid.Kind, body []byte, n int, says string) (refused int) {
	a.Helper()
	if _, err := g.Write(bytes.Repeat(frameOf(kind, 7, body), n)); err != nil {
		a.Fatal(err)
	}
	for range n {
		f := g.reply(7)
		if code := g.code(f); code == fault.ResourceExhausted && strings.Contains(string(f.Body), says) {
			refused++
		} else if code == fault.ResourceExhausted {
			a.Errorf("%q does not name %s", f.Body, says)
		}
	}
	return refused
}

// refilled returns how many requests a rate limit of one per second has allowed again since the given time.
func refilled(since time.Time) int { return int(time.Since(since).Seconds()) }

func askTooFast(a *abuser) {
	g, began := a.login(), time.Now()
	n := a.refusals(g, wire.KindPing, []byte{0x90}, 60, "session_requests_per_second")
	if n < 5-refilled(began) || n > 10 {
		a.Errorf("%d of 60 requests were refused, of a burst of 50", n)
	}
	if _, err := g.Write(bytes.Repeat(frameOf(wire.KindPing, 7, []byte{0x90}), 2000)); err != nil {
		a.Fatal(err)
	}
	g.goodbye(wire.Flooding)
	a.awaitLogin().ping()
}

func askTooFastTogether(a *abuser) {
	h := aHello(a.user())
	one, two, began := a.loginAs(h), a.loginAs(h), time.Now()
	if n := a.refusals(one, wire.KindPing, []byte{0x90}, 45, "requests_per_second"); n > 0 {
		a.Errorf("%d of 45 requests were refused", n)
	}
	n := a.refusals(two, wire.KindPing, []byte{0x90}, 45, "user_requests_per_second")
	if n < 10-refilled(began) || n > 20 {
		a.Errorf("%d of 90 requests were refused, of a burst of 70", n)
	}
	a.awaitLogin().ping()
}

// backend logs in with the server key, which is exempt from rate limits.
func (a *abuser) backend() *guest {
	a.Helper()
	key, err := os.ReadFile(filepath.Join(a.dir, "server.key"))
	if err != nil {
		a.Fatal(err)
	}
	h := aHello(strings.TrimSpace(string(key)))
	h.Provider = wire.ProviderServer
	return a.loginAs(h)
}

func writeTooMany(a *abuser) {
	g := a.backend()
	// Send all requests in a single socket write, so that the server reads them all before it answers the first.
	r := chat.SendRequest{Key: roomKey("none"), Content: "x"}
	b := pack.AppendUint(pack.AppendUint(pack.AppendArray(nil, r.Fields()+2), 1), 1)
	if n := a.refusals(g, chat.KindSend, r.Append(b), 3*grid.RequestsMax, "pending_requests_max"); n == 0 {
		a.Error("no write exceeded the limit")
	}
	g.ping()
}

func sendLargeFrames(a *abuser) {
	g := a.login()
	const most = 4 << 10
	head := len(frameOf(0x7fff, 2, nil))
	g.ask(0x7fff, make([]byte, most-head), fault.Unimplemented)
	g.send(0x7fff, make([]byte, most-head+1))
	g.goodbye(wire.BadFrame)
	a.awaitLogin().ping()
}

// fields is the interface of requests that can be encoded for the binary protocol.
type fields interface {
	Fields() int
	Append([]byte) []byte
}

func bringTooMuch(a *abuser) {
	g, large := a.backend(), strings.Repeat("x", 9)
	board := leaderboard.CreateRequest{Board: "b", Sort: leaderboard.Descending, Metadata: large[1:], Stripes: 2}
	long, wide := board, board
	long.Metadata, wide.Stripes = large, 3
	write, read := encodeWrite, func(r fields) []byte { return r.Append(pack.AppendArray(nil, r.Fields())) }
	hall := roomKey("hall")
	for i, c := range []struct {
		kind grid.Kind
		body []byte
		key  string // the limit that the request exceeds, or "" if none
	}{
		{leaderboard.KindCreate, write(&board), ""},
		{leaderboard.KindCreate, write(&long), "board_metadata_bytes_max"},
		{leaderboard.KindCreate, write(&wide), "stripes_max"},
		{leaderboard.KindSubmit, write(&leaderboard.SubmitRequest{Board: "b", Owner: grid.ID{1},
			Metadata: large}), "record_metadata_bytes_max"},
		{leaderboard.KindPage, read(&leaderboard.PageRequest{Board: "b", Rank: 1, Limit: 2}), ""},
		{leaderboard.KindPage, read(&leaderboard.PageRequest{Board: "b", Rank: 1, Limit: 3}), "page_records_max"},
		{session.KindTrack, write(&session.TrackRequest{Key: hall, Status: large}), "status_bytes_max"},
		{session.KindTrack, write(&session.TrackRequest{Key: hall, Status: large[1:]}), ""},
		{chat.KindSignal, read(&chat.SignalRequest{Key: hall, Content: large}), "chat_content_bytes_max"},
		{chat.KindSignal, read(&chat.SignalRequest{Key: hall, Content: large[1:]}), ""},
		{session.KindTrack, write(&session.TrackRequest{Key: roomKey("2")}), ""},
		{session.KindTrack, write(&session.TrackRequest{Key: roomKey("3")}), "streams_per_session_max"},
		{session.KindUntrack, write(&session.UntrackRequest{Key: roomKey("2")}), ""},
		{session.KindTrack, write(&session.TrackRequest{Key: roomKey("3")}), ""},
	} {
		f := g.reply(g.send(c.kind, c.body))
		code := g.code(f)
		if (code == fault.OK) != (c.key == "") || !strings.Contains(string(f.Body), c.key) {
			a.Errorf("request %d: %v, %q: want it to name %q", i, code, f.Body, c.key)
		}
	}
}
