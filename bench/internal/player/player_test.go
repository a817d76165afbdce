package player

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

func TestMain(m *testing.M) { program.Main(m) }

// A player skips a dead node and reconnects after losing its connection. Its later writes are stored.
func TestAPlayerComesBack(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	addr := program.Serve(t, dir)
	backend := program.DialBackend(t, addr, dir)
	_, err := backend.CreateBoard(t.Context(), leaderboard.CreateRequest{
		Board: "points", Operator: leaderboard.Incr})
	if err != nil {
		t.Fatal(err)
	}
	other := NewCrowd([]string{addr}, nil, "")
	other.APIKey = "other"
	_, err = other.JoinNakama(t.Context(), 0, "player-ann", "lobby")
	if fault.CodeOf(err) != fault.Unauthenticated {
		t.Errorf("with another API key: %v", err)
	}
	n := NewCrowd([]string{program.FreeAddr(t), addr}, nil, "")
	defer n.Close()
	ann, err := n.JoinNakama(t.Context(), 0, "player-ann", "lobby")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), program.Patience)
	defer cancel()
	heard, ended := make(chan string, 100), make(chan struct{})
	go func() {
		ann.Listen(ctx, func(content string) { heard <- content })
		close(ended)
	}()
	for i := range 3 {
		text := fmt.Sprintf("hello %d", i)
		seq, content, err := ann.Say(ctx, text)
		if err != nil || seq != uint64(i+1) || !strings.Contains(content, text) {
			t.Fatalf("%q is message %d, %q, %v", text, seq, content, err)
		}
		for got := ""; got != content; {
			select {
			case got = <-heard:
			case <-ctx.Done():
				t.Fatalf("%q was not heard", text)
			}
		}
		if err := ann.Score(ctx, "points", 5); err != nil {
			t.Fatal(err)
		}
		ann.sending.drop()
	}
	p, err := backend.Page(ctx, leaderboard.PageRequest{Board: "points", Rank: 1, Limit: 2})
	if err != nil || len(p.Records) != 1 || p.Records[0].Owner != ann.User() || p.Records[0].Score != 15 {
		t.Errorf("%+v, %v", p, err)
	}
	cancel()
	<-ended
	ann.Close()
}

// Every failed request reports whether it may have been applied and whether it can be retried.
func TestOutcomes(t *testing.T) {
	t.Parallel()
	answer := func(status int, code fault.Code) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			fmt.Fprintf(w, `{"code":%d,"message":"why"}`, code)
		}
	}
	for _, c := range []struct {
		name           string
		serve          http.HandlerFunc // nil if nothing listens
		unknown, again bool
		says           string
	}{
		{"no node", nil, false, true, "refused"},
		{"one that dies", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, true, false, "EOF"},
		{"a write without a leader", answer(409, fault.Aborted), true, false, "why"},
		{"a full disk", answer(429, fault.ResourceExhausted), false, true, "why"},
		{"no leader", answer(503, fault.Unavailable), false, true, "why"},
		{"one that shuts down", func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "why", http.StatusServiceUnavailable)
		}, false, true, "why"},
		{"no board", answer(404, fault.NotFound), false, false, "why"},
		{"a proxy", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(502) }, false, false, "502"},
	} {
		s := httptest.NewServer(c.serve)
		url := s.URL
		// To get a refused connection, use port 1 instead of closing the test server. A child process of another test
		// may have inherited the server's socket, which would keep its port open.
		if c.serve == nil {
			url = "http://127.0.0.1:1"
		}
		_, err := post(t.Context(), s.Client(), url, "", "")
		if e := fault.Of(err); err == nil || e.Unknown != c.unknown || e.Retry > 0 != c.again ||
			!strings.Contains(e.Message, c.says) {
			t.Errorf("%s: %+v", c.name, err)
		}
		s.Close()
	}
}

// If the socket closes before the reply arrives, the error reports that the request may have been applied.
func TestALostAnswerIsUnknown(t *testing.T) {
	client, server := net.Pipe()
	l := newLink("", session{}, client)
	go l.receive(t.Context(), func(*envelope) {})
	go func() {
		_, _ = server.Read(make([]byte, 1000))
		server.Close()
	}()
	if _, err := l.ask(t.Context(), "ping", nil); !fault.Of(err).Unknown {
		t.Error(err)
	}
}

// A session token yields its user and expiry. A malformed token is an error.
func TestReadToken(t *testing.T) {
	const user = "6a2d5bd9-5c4e-4d5e-9c1a-0d5b7d1c2e3f"
	good := "e30.eyJ1aWQiOiI2YTJkNWJkOS01YzRlLTRkNWUtOWMxYS0wZDViN2QxYzJlM2YiLCJleHAiOjd9.sig"
	if s, err := readToken(good); err != nil || s.user.String() != user || s.expires.Unix() != 7 || s.token != good {
		t.Errorf("%+v, %v", s, err)
	}
	for _, bad := range []string{"", "a.b", "e30.!.x", "e30.e30.x", "e30.W10.x"} {
		if _, err := readToken(bad); err == nil {
			t.Errorf("%q was read", bad)
		}
	}
}
