package nakama

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/bench/runner"
)

// withStandIn runs a test with a Throng in Nakama's place. The edits are pairs of old and new text in its modules.
func withStandIn(t *testing.T, test func(o Options, pid int), edits ...string) {
	dir := t.TempDir()
	for _, name := range []string{"bench.lua", "index.js"} {
		code, err := modules.ReadFile("modules/" + name)
		program.Must(t, err)
		code = []byte(strings.NewReplacer(edits...).Replace(string(code)))
		program.Must(t, os.WriteFile(filepath.Join(dir, name), code, 0o600))
	}
	_, err := runner.Do(t.Context(), "stand-in", small.Config(t), func(ctx context.Context, r *runner.Runner) error {
		db, err := r.StartPostgres(ctx)
		if errors.Is(err, postgres.ErrMissing) {
			needs.Met(t, err)
		}
		program.Must(t, err)
		program.Must(t, r.Start(ctx, "--script-dir", dir, "--script-sql-url", db.URL(),
			"--script-timeout", "1m", "--script-sql-timeout", "1m"))
		o := Defaults()
		o.Addr, o.Accounts, o.Rounds, o.Seconds = r.Server.Addr, AccountsMin, 1, 0.02
		test(o, r.Server.Process().PID())
		return nil
	})
	program.Must(t, err)
}

// patient returns the benchmark with a script timeout that a starved machine does not reach.
func patient(o *Options) runner.Func {
	return func(ctx context.Context, r *runner.Runner) error {
		r.Config.Args = append(r.Config.Args, "--script-timeout", "1m")
		return o.Run(ctx, r)
	}
}

func wantFailure(t *testing.T, o Options, workload, want string) {
	t.Helper()
	o.Servers, o.Only, o.Accounts = []string{Nakama}, []string{workload}, o.InFlight
	_, err := runner.Do(t.Context(), workload, small.Config(t), o.Run)
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got %v, want %q", workload, err, want)
	}
}

func TestSmallRun(t *testing.T) {
	t.Parallel()
	withStandIn(t, func(o Options, _ int) {
		o.Report, o.InFlight = t.TempDir(), 7
		r, m := small.Run(t, patient(&o))
		if n := len(workloads()); len(r.Checks) != n || len(r.Targets) != 2*(n+4)+6 || len(r.Peers) != 1 {
			t.Errorf("checks %+v, targets %+v", r.Checks, r.Targets)
		}
		if m["postgres: write, database CPU"] == 0 || m["postgres: score, checkpoint CPU"] == 0 ||
			m["embedded: write, database CPU"] != 0 {
			t.Errorf("metrics %v", m)
		}
		o.Servers, o.Only, o.Profile = []string{Nakama, Embedded}, []string{"signup"}, true
		small.Run(t, patient(&o)) // against the same Nakama
		for _, name := range []string{"cpu.svg", "nakama.json", "signup-embedded.pprof"} {
			if data, err := os.ReadFile(filepath.Join(o.Report, name)); len(data) == 0 {
				t.Errorf("%s is empty: %v", name, err)
			}
		}
	})
}

// standIn is a Throng that takes Nakama's arguments.
const standIn = `#!/bin/sh
[ "$1" = migrate ] && exit
while [ $# -gt 0 ]; do
  case $1 in
    --database.address) db=postgres://$2 ;;
    --runtime.path) dir=$2 ;;
    --socket.port) port=$2 ;;
  esac
  shift 2
done
exec "$STAND_IN" serve --data-dir "$0.data" --client-addr "127.0.0.1:$port" --http-addr "" --script-dir "$dir" \
  --database-url "$db" --script-sql-url "${db%/*}/template1" --script-timeout 1m --script-sql-timeout 1m
`

func TestDelayedCluster(t *testing.T) {
	t.Parallel()
	config, o := small.Config(t), Defaults()
	o.Program = filepath.Join(t.TempDir(), "nakama")
	program.Must(t, os.WriteFile(o.Program, []byte(strings.Replace(standIn, "$STAND_IN", config.Program, 1)), 0o700))
	o.Servers, o.Only, o.Accounts, o.Rounds, o.Seconds = []string{Nakama, Postgres}, []string{"new-group"}, 16, 1, 0.02
	o.DatabaseDelay, o.NodeDelay, o.Nodes, o.InFlight = 4*time.Millisecond, time.Millisecond, 3, 3
	r, err := runner.Do(t.Context(), "delayed", config, patient(&o))
	if errors.Is(err, postgres.ErrMissing) {
		needs.Met(t, err)
	}
	program.Must(t, err)
	m := map[string]float64{}
	for _, metric := range slices.Concat(r.Metrics, r.Peers[0].Metrics) {
		m[metric.Name] = metric.Value
	}
	for _, name := range []string{"nakama: database round trip", "postgres: database round trip",
		"new-group, p50 with one in flight", "postgres: new-group, p50 with one in flight"} {
		if m[name] < 4 {
			t.Errorf("%s is %g ms, which is less than the delay", name, m[name])
		}
	}
	if _, ok := m["postgres: new-group, database retries"]; !ok || !r.OK || len(r.Targets) != 3 {
		t.Errorf("checks %+v, targets %+v, metrics %v", r.Checks, r.Targets, m)
	}
}

func TestProgram(t *testing.T) {
	listener := httptest.NewServer(nil)
	defer listener.Close()
	addr, dir := listener.Listener.Addr().String(), t.TempDir()
	installed := filepath.Join(dir, "nakama")
	program.Must(t, os.WriteFile(installed, nil, 0o700))
	self := fmt.Sprintf("/proc/%d/exe", os.Getpid()) // the test's name contains "nakama"
	for _, c := range []struct {
		name, path, want string
		o                Options
		fails            bool
	}{
		{"running", dir, "", Options{Addr: addr}, false},
		{"flag", "", installed, Options{Addr: addr, Program: installed}, false},
		{"wrong flag", dir, "", Options{Addr: addr, Program: installed + "x"}, true},
		{"delay, installed", dir, installed, Options{Addr: addr, DatabaseDelay: 1}, false},
		{"delay, running", "", self, Options{Addr: addr, DatabaseDelay: 1}, false},
		{"delay, neither", "", "", Options{Addr: "127.0.0.1:0", DatabaseDelay: 1}, true},
	} {
		t.Setenv("PATH", c.path)
		if got, err := c.o.program(); got != c.want || (err != nil) != c.fails {
			t.Errorf("%s: got %q, %v", c.name, got, err)
		}
	}
}

// The server fails every fifth request, and rejects a repeated one.
func TestSocialRequestsAreNew(t *testing.T) {
	for _, w := range workloads() {
		if w.name != "add-friend" && w.name != "join-group" {
			continue
		}
		var mu sync.Mutex
		var requests, failed int64
		seen := map[[2]string]bool{}
		mock := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
			mu.Lock()
			defer mu.Unlock()
			body, _ := io.ReadAll(r.Body)
			claims, _ := base64.RawURLEncoding.DecodeString(strings.Split(r.Header.Get("Authorization")+".", ".")[1])
			user, _ := field(claims, "uid")
			pair := [2]string{string(user), cmp.Or(r.FormValue("ids"), r.URL.Path)}
			slices.Sort(pair[:])
			if name := r.FormValue("username"); name != "" {
				claims = fmt.Appendf(nil, `{"uid":%q,"usn":%[1]q,"exp":9999999999}`, name)
				fmt.Fprintf(out, `{"created":true,"token":"x.%s.x"}`, base64.RawURLEncoding.EncodeToString(claims))
			} else if requests++; requests%5 == 0 {
				failed++
				out.WriteHeader(http.StatusServiceUnavailable)
			} else if name, _ := field(body, "name"); name != nil {
				fmt.Fprintf(out, `{"id":"%s","name":"%[1]s","creator_id":"%s"}`, name, user)
			} else if seen[pair] {
				out.WriteHeader(http.StatusBadRequest)
			} else {
				seen[pair] = true
			}
		}))
		defer mock.Close()
		s := &server{addrs: []string{mock.Listener.Addr().String()}, inFlight: 3}
		program.Must(t, s.seed(t.Context(), 10, nil))
		turn := &turn{server: s, work: w}
		turn.ctx, turn.fail = context.WithCancelCause(t.Context())
		defer turn.fail(nil)
		program.Must(t, w.connect(turn))
		for range 100 { // far more requests than ten players have pairs
			_, err := turn.drive(0, 0)
			program.Must(t, err)
		}
		if s.failed.Load() != 60 || failed != 60 || s.performed != 240 {
			t.Errorf("%s: counted %d of %d failures, and %d operations", w.name, s.failed.Load(), failed, s.performed)
		}
	}
}

// tamper returns the address of a proxy that rewrites the replies to a route.
func tamper(t *testing.T, addr, route, pattern, replacement string) string {
	proxy := httptest.NewServer(&httputil.ReverseProxy{
		ErrorLog: log.New(io.Discard, "", 0),
		Rewrite:  func(r *httputil.ProxyRequest) { r.SetURL(&url.URL{Scheme: "http", Host: addr}) },
		ModifyResponse: func(r *http.Response) error {
			if !strings.Contains(r.Request.Method+" "+r.Request.URL.RequestURI(), route) {
				return nil
			}
			defer r.Body.Close()
			body, err := io.ReadAll(r.Body)
			body = regexp.MustCompile(pattern).ReplaceAll(body, []byte(replacement))
			r.Body = io.NopCloser(bytes.NewReader(body))
			r.Header.Del("Content-Length")
			return err
		},
	})
	t.Cleanup(proxy.Close)
	return proxy.Listener.Addr().String()
}

func TestWrongAnswerFailsRun(t *testing.T) {
	t.Parallel()
	const answer, lost = "nakama: wrong answer", "read the writes back: wrong answer"
	withStandIn(t, func(o Options, pid int) {
		wantFailure(t, o, "echo-lua", answer)
		wantFailure(t, o, "script-js", answer)
		for _, c := range []struct{ workload, route, pattern, replacement, want string }{
			{"signup", "create=false", `"token":"`, "$0.", lost},
			{"account", "GET /v2/account", `"username":"`, "${0}x", answer},
			{"write", "POST /v2/storage", `level\\": ?`, "${0}9", lost},
			{"friends", "GET /v2/friend", `-7"`, `-8"`, answer},
			{"around", "/owner/", `"score":"`, "${0}1", answer},
			{"score", "owner_ids", `"score":"`, "${0}1", lost},
			{"script-lua", "GET /v2/account", "coins", "gems", lost},
			{"notify", "GET /v2/notification", `"subject":"`, "${0}x", lost},
			{"join-group", "/group?", `"id":"`, "${0}x", lost},
			{"chat", "GET /v2/channel", ".+", "{}", "more messages in the history"},
			{"login", "bench_database", `"fsync":"on"`, `"fsync":"off"`, "turn fsync"},
			{"login", "bench_database", `"backend":"`, "$0-", "find its PostgreSQL"},
		} {
			o := o
			o.Addr, o.PID = tamper(t, o.Addr, c.route, c.pattern, c.replacement), pid
			wantFailure(t, o, c.workload, c.want)
		}
		o.DatabasePID = pid
		wantFailure(t, o, "login", "is not PostgreSQL's main process")
	}, "return payload", `return "{}"`, "{coins: 10}", "{coins: 9}")
}

func TestUnusableNakama(t *testing.T) {
	withStandIn(t, func(o Options, _ int) {
		wantFailure(t, o, "login", "--write-modules")
		o.Key = "another"
		wantFailure(t, o, "login", "--key")
		unused, err := process.Loopback(1)
		program.Must(t, err)
		o.Addr = unused[0].Client
		wantFailure(t, o, "login", "--addr")
	}, "bench_echo_js", "another")
}

func TestLatencyCountsFromSchedule(t *testing.T) {
	slow := &turn{server: &server{}}
	slow.ctx, slow.fail = context.WithCancelCause(t.Context())
	defer slow.fail(nil)
	slow.ops = slices.Repeat([]func() error{func() error {
		process.Pause(slow.ctx, 5*time.Millisecond)
		return nil
	}}, 2)
	// The last operation is due after 20 ms, and cannot end before 100 ms.
	if m, err := slow.drive(20*time.Millisecond, 2000); err != nil || m.ops != 40 || m.p99 < 70 {
		t.Errorf("got %+v, %v", m, err)
	}
}

func TestUnavailableServer(t *testing.T) {
	busy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer busy.Close()
	s := &server{addrs: []string{busy.Listener.Addr().String()}}
	err := s.each(t.Context(), 1, func(c *client, _ int) error { return c.addFriends(&account{}, "a") })
	if err == nil || s.retries.Load() != 4 {
		t.Errorf("%v after %d retries", err, s.retries.Load())
	}
	if _, err := s.probe(t.Context()); err == nil || !strings.Contains(err.Error(), "7350") {
		t.Errorf("no hint in %v", err)
	}
}
