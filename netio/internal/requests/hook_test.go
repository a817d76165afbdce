package requests

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// Skipped after-hooks are logged at a limited rate.
func TestUncalledHooksAreLogged(t *testing.T) {
	l, k, _ := connect(t)
	var log bytes.Buffer
	l.server.options.Logger = slog.New(slog.NewTextHandler(&log, nil))
	workers := l.server.workers
	l.server.workers = new(conns.Workers) // a pool that rejects every job
	defer func() { l.server.workers = workers }()
	body := pack.AppendString(pack.AppendArray(nil, 3), "channel_join")
	body = pack.AppendBytes(pack.AppendBytes(body, []byte("{}")), []byte("{}"))
	f := wire.Frame{Kind: conns.KindHook, ID: 1, Body: body}
	for range 3 {
		l.callNamed(k, l.NewRequest(&k.Client, &f), f)
	}
	if strings.Count(log.String(), "after=channel_join") != 1 {
		t.Errorf("the log has %q", &log)
	}
}

// A request's after-hook is not triggered by the error reply to a later request that has the same kind and frame id.
func TestRefusalIsNoOutcome(t *testing.T) {
	l, k, _ := connect(t)
	f := wire.Frame{Kind: wire.KindFeatures, ID: 1}
	h := &hooked{q: *l.NewRequest(&k.Client, &f)}
	k.busy().hooked = h
	k.Watch(func(reply wire.Frame) bool { return l.after(k, h, reply) })
	if l.refuseBlocked(k, f, k.FrameMax()); !k.isBlocked() {
		t.Error("the hook waits no longer")
	}
}
