package nakama

import (
	"bytes"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
)

// flaky wraps shards so that reads fail after a given count, and write replies can be corrupted.
type flaky struct {
	grid.Shards
	reads  int
	broken bool
}

func (f *flaky) Open(deliver grid.Deliver) grid.ShardClient {
	return &flakyClient{f.Shards.Open(func(o *grid.Outcomes) {
		if f.broken {
			o.Bytes[1] = 0xc1 // invalid in msgpack
		}
		deliver(o)
	}), f}
}

type flakyClient struct {
	grid.ShardClient
	shards *flaky
}

func (c *flakyClient) Read(n grid.Slot, l grid.Level, kind grid.Kind, body, out []byte) ([]byte, error) {
	if c.shards.reads == 0 {
		return out, errors.New("a secret of the server")
	}
	c.shards.reads--
	return c.ShardClient.Read(n, l, kind, body, out)
}

// breakAfter lets the given number of shard reads succeed and makes later ones fail. It returns the server's log.
func (l *league) breakAfter(reads int) *bytes.Buffer {
	return l.use(&flaky{Shards: l.shards, reads: reads})
}

// use makes the server send its operations to the given shards, and returns the server's log.
func (l *league) use(shards grid.Shards) *bytes.Buffer {
	log := &bytes.Buffer{}
	l.options.Logger = slog.New(slog.NewTextHandler(log, nil))
	l.options.Calls = call.New(call.Options{
		Shards: shards, Ops: slot.Ops, Random: func(b []byte) { b[0] = 0xff },
		Now: clock.Nanos()})
	return log
}

// TestFaults checks that internal errors are logged and hidden from the client.
func TestFaults(t *testing.T) {
	l := newLeague(t)
	log := l.breakAfter(0)
	l.as("ann", "GET /v2/leaderboard/best", "")(500, failed(13, "Internal server error. See the server log."))
	if !strings.Contains(log.String(), "a secret of the server") {
		t.Errorf("logged: %q", log)
	}
}

// TestWrittenIsNoError checks that a stored score is reported as a success, even if the reads that complete the
// response then fail.
func TestWrittenIsNoError(t *testing.T) {
	l := newLeague(t)
	l.breakAfter(0)
	want := line("wide", "ann", "5", "", 0, nil)
	delete(want, "rank") // the rank needs further reads, which fail
	l.as("ann", "POST /v2/leaderboard/wide", `{"score":"5"}`)(200, want)
}

// TestBrokenReply corrupts the reply to a write. The write may have been applied, so the HTTP status must not trigger
// an SDK retry.
func TestBrokenReply(t *testing.T) {
	l := newLeague(t)
	log := l.use(&flaky{Shards: l.shards, broken: true})
	l.as("ann", "POST /v2/leaderboard/incr", `{"score":"5"}`)(409,
		failed(10, "Internal server error. See the server log."))
	if !strings.Contains(log.String(), "board.write") {
		t.Errorf("logged: %q", log)
	}
}

// TestLate checks that a write that times out reports an unknown outcome, with a status that SDKs do not retry. The
// .NET SDK retries 500, 502, 503 and 504.
func TestLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLeague(t)
		l.shards.Hold()
		got := l.ask("POST /v2/leaderboard/set", `{"score":"5"}`, "Authorization", "Bearer "+l.tokens["ann"])
		if got.Code != http.StatusConflict || !strings.Contains(got.Body.String(), "unknown") {
			t.Errorf("%d %s", got.Code, got.Body)
		}
	})
}
