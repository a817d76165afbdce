package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gobwas/ws/wsutil"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/netio/wire"
)

// TestMaintenance sends everything that a player may send while the game is closed: first with a player's old token and
// open sockets, and then as a tester. Package netio/nakama does the same for each REST and gRPC method.
func TestMaintenance(t *testing.T) {
	const message = "Back soon."
	v := startServer(t, "--script-timeout", "1m", "--script-http-hosts", "127.0.0.1")
	var allowed []rule
	closing := []string{"maintenance", "close", "--at", "1ms", "--message", message}
	for _, g := range groups() {
		for _, r := range g.rules {
			if r.may&own != 0 {
				allowed = append(allowed, r)
			}
		}
	}
	s := v.fixture(t)
	for i := range 2 * len(allowed) {
		name := fmt.Sprint([]string{"ann", "bob"}[i%2], 2+i/2)
		_, err := v.http("Basic ZGVmYXVsdGtleTo=",
			`POST /v2/account/authenticate/custom?username=`+name+` {"id": "id-of-`+name+`"}`)
		program.Must(t, err)
		closing = append(closing, "--tester", name)
	}

	// A running function keeps each socket open, and later requests wait for it.
	running := make(chan bool, 2)
	held, finish := context.WithCancel(t.Context())
	slow := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		running <- true
		<-held.Done()
	}))
	defer slow.Close()
	defer finish()
	ann := s.callers[own]
	q := function.Request{Name: "fetch", Payload: slow.URL}
	frame := pack.AppendArray(wire.Begin(nil, function.Call.Kind, 0, 1<<20), q.Fields())
	_, err := ann.frames.Write(wire.End(q.Append(frame), 0))
	program.Must(t, err)
	url := "ws://" + v.addr + "/ws?token=" + ann.token
	socket, err := program.DialWebSocket(t.Context(), url)
	program.Must(t, err)
	defer socket.Close()
	program.Must(t, wsutil.WriteClientText(socket,
		[]byte(`{"cid":"slow","rpc":{"id":"fetch","payload":"`+slow.URL+`"}}`)))
	program.Eventually(t, "both functions run", func() bool { return len(running) == 2 })
	closed := make(chan bool)
	go func() { defer close(closed); v.admin(t, append(closing, "--tester", s.eve.String())...) }()
	program.Eventually(t, "the game is closed", func() bool {
		_, err := v.http("Bearer "+ann.token, "GET /v2/account")
		return err != nil
	})

	for i, r := range allowed {
		if r.ask != nil {
			frame := append(wire.Begin(nil, r.ask.op.Kind, 0, uint32(i+1)), r.ask.body(&s.fixture)...)
			_, err := ann.frames.Write(wire.End(frame, 0))
			program.Must(t, err)
		}
	}
	for _, e := range []string{`"channel_join":{"target":"a","type":1}`, `"match_create":{}`,
		`"party_create":{"max_size":2}`,
		`"matchmaker_add":{"min_count":2,"max_count":2}`, `"status_update":{"status":"a"}`, `"rpc":{"id":"fetch"}`} {
		program.Must(t, wsutil.WriteClientText(socket, []byte(`{"cid":"late",`+e+`}`)))
	}
	finish()
	checkLastFrames(t, ann.frames, message)
	checkLastEnvelopes(t, socket, message)
	if _, err := program.DialWebSocket(t.Context(), url); err == nil {
		t.Error("an old token opens a socket")
	}
	if _, err := dialWire(v.addr, wire.ProviderCustom, "id-of-ann1"); err == nil {
		t.Error("a player logs in")
	}
	<-closed

	v.clear()
	for _, r := range allowed {
		if r.ask != nil {
			t.Run(r.what, func(t *testing.T) { v.try(t, &r, &edges[0], own) })
		}
	}
}

func checkLastEnvelopes(t *testing.T, socket net.Conn, message string) {
	var err error
	socket.SetDeadline(time.Now().Add(program.Patience))
	finished := false
	for err == nil {
		var b []byte
		b, err = wsutil.ReadServerText(socket)
		finished = finished || strings.Contains(string(b), "fetched")
		if strings.Contains(string(b), `"late"`) && !strings.Contains(string(b), message) {
			t.Errorf("Nakama's socket got %s", b)
		}
	}
	if !finished || !errors.As(err, new(wsutil.ClosedError)) {
		t.Errorf("Nakama's socket ended with %v; its function finished: %v", err, finished)
	}
}

func checkLastFrames(t *testing.T, w *wireClient, message string) {
	refused := 0
	for f, err := w.next(); err == nil; f, err = w.next() {
		if f.Flags&wire.Error != 0 && strings.Contains(string(f.Body), message) {
			refused++
		} else if f.Flags&wire.Reply != 0 && !strings.Contains(string(f.Body), "fetched") {
			t.Errorf("request %v got %q", f.Kind, f.Body)
		}
	}
	if t.Logf("%d requests were refused before the goodbye", refused); refused == 0 {
		t.Fail()
	}
}
