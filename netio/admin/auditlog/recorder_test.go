package auditlog

import (
	"context"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// counter counts the stored entries.
type counter struct {
	grid.Calls
	stored atomic.Int64
}

func (c *counter) Repeat(context.Context, grid.Slot, grid.Kind, []byte) ([]byte, error) {
	c.stored.Add(1)
	return nil, nil
}

func newRecorder(notReady error, file string, out io.Writer) (*Recorder, *counter) {
	calls := &counter{}
	env := route.Env{Calls: calls, NotReady: notReady}
	r := NewRecorder(func() route.Env { return env }, file, slog.New(slog.NewTextHandler(out, nil)))
	r.now = func() int64 { return 1 }
	return r, calls
}

func TestAnonymousFloodIsCounted(t *testing.T) {
	var lines strings.Builder
	r, calls := newRecorder(nil, "", &lines)
	for range anonymousBurst + 5000 {
		r.End(audit.Anonymous, route.NewEntry())
	}
	r.End(audit.Anonymous, audit.Entry{Action: "login.password"})
	r.recordOmitted()
	if text := lines.String(); calls.stored.Load() != anonymousBurst+2 ||
		strings.Count(text, "\n") != anonymousBurst+2 || !strings.Contains(text, "refusals=5000") {
		t.Errorf("%d entries are stored, and the log is %.500s", calls.stored.Load(), text)
	}
}

// While the node starts, nothing can be stored. The admin token's entry outlasts a flood and a restart.
func TestBacklog(t *testing.T) {
	file := filepath.Join(t.TempDir(), "backlog")
	r, calls := newRecorder(fault.New(fault.Unavailable, "starting"), file, io.Discard)
	if err := r.Begin(t.Context(), audit.Changes, audit.Entry{Actor: "staff:ann"}); err == nil {
		t.Error("a change by staff goes ahead without an entry")
	}
	e := audit.Entry{ID: "1", Actor: route.ByToken, Result: audit.Unknown}
	if err := r.Begin(t.Context(), audit.Changes, e); err != nil {
		t.Fatal(err)
	}
	e.Result = audit.OK
	r.End(audit.Changes, e)
	for range BacklogMax + 10 {
		r.End(audit.Refusals, route.NewEntry())
	}
	drain := func() { r.backlog.drain(func(p pending) error { return r.store(t.Context(), p) }) }
	if drain(); calls.stored.Load() != 0 {
		t.Error("entries were sent before the node was ready")
	}
	if r, calls = newRecorder(nil, file, io.Discard); r.backlog.entries[0].Entry != e {
		t.Errorf("the oldest entry is %v", r.backlog.entries[0])
	}
	drain()
	if _, err := os.Stat(file); calls.stored.Load() != BacklogMax || err == nil {
		t.Errorf("%d entries are stored; the file: %v", calls.stored.Load(), err)
	}
}
