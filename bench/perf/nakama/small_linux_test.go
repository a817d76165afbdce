package nakama

import (
	"bytes"
	"context"
	"errors"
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

func wantFailure(t *testing.T, o Options, workload, want string) {
	t.Helper()
	o.Servers, o.Only, o.Accounts = []string{Nakama}, []string{workload}, inFlight
	_, err := runner.Do(t.Context(), workload, small.Config(t), o.Run)
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got %v, want %q", workload, err, want)
	}
}

func TestSmallRun(t *testing.T) {
	withStandIn(t, func(o Options, _ int) {
		o.Report = t.TempDir()
		r, m := small.Run(t, o.Run)
		if n := len(workloads()); len(r.Checks) != n || len(r.Targets) != 2*n+6 || len(r.Peers) != 1 {
			t.Errorf("checks %+v, targets %+v", r.Checks, r.Targets)
		}
		if m["postgres: write, database CPU"] == 0 || m["postgres: score, checkpoint CPU"] == 0 ||
			m["embedded: write, database CPU"] != 0 {
			t.Errorf("metrics %v", m)
		}
		o.Servers, o.Only, o.Profile = []string{Nakama, Embedded}, []string{"signup"}, true
		small.Run(t, o.Run) // against the same Nakama
		for _, name := range []string{"cpu.svg", "nakama.json", "signup-embedded.pprof"} {
			if data, err := os.ReadFile(filepath.Join(o.Report, name)); len(data) == 0 {
				t.Errorf("%s is empty: %v", name, err)
			}
		}
	})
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
	s := &server{addr: busy.Listener.Addr().String()}
	err := s.each(t.Context(), 1, func(c *client, _ int) error { return c.addFriends(&account{}, "a") })
	if err == nil || s.retries.Load() != 4 {
		t.Errorf("%v after %d retries", err, s.retries.Load())
	}
	if _, err := s.probe(t.Context()); err == nil || !strings.Contains(err.Error(), "7350") {
		t.Errorf("no hint in %v", err)
	}
}
