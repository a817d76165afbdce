package requests

import (
	"context"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// Requests are rejected when all workers are busy and the queue is full.
func TestBlockedAreBounded(t *testing.T) {
	l, k, _ := connect(t)
	const size = 300 // more than a pool keeps when it is idle
	l.server.workers = conns.New(t.Context(), conns.Options{}).NewWorkers(size)
	begun, busy := make(chan struct{}, size+conns.JobsMax), make(chan struct{})
	t.Cleanup(func() { close(busy) })
	submit := func() error {
		k.Jobs = 0
		return l.server.workers.Submit(&k.Conn, func() func() {
			begun <- struct{}{}
			<-busy
			return func() {}
		})
	}
	for range size {
		if err := submit(); err != nil {
			t.Fatal(err)
		}
		l.Run(t.Context())
		<-begun
	}
	for range conns.JobsMax {
		if err := submit(); err != nil {
			t.Fatal(err)
		}
	}
	k.Jobs = 0
	f := wire.Frame{Kind: wire.KindFeatures, ID: 1}
	l.block(k, &grid.Op{Kind: f.Kind}, l.NewRequest(&k.Client, &f), f)
	if n := l.Recorder.Failures.Load(); n != 1 || k.isBlocked() {
		t.Errorf("%d requests are refused, want one", n)
	}

	h := &hooked{Hook: &call.Hook{After: func(context.Context, *grid.Caller, []byte, []byte) {}},
		op: new(grid.Op), q: *l.NewRequest(&k.Client, &f)}
	l.after(k, h, wire.Frame{Kind: f.Kind, ID: f.ID, Flags: wire.Reply})
	if l.server.Waiting() != conns.JobsMax+1 {
		t.Error("an after-hook was skipped")
	}
}
