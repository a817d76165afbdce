package authoritative_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
)

func TestClosureSparesMatchFromStartup(t *testing.T) {
	inWorld(t, func(w *world) {
		var starts atomic.Int64
		for _, h := range w.hosts[1:] {
			h.Closure = func() (int64, int64) { return starts.Load(), starts.Load() }
			h.EmptyTime = time.Minute
		}
		r := authoritative.CreateRequest{Module: "counter"}
		ctx := new(authoritative.Startup).Context(w.Context(), r)
		lobby, err := call.Do(ctx, w.calls, backend, authoritative.Create, &r)
		if err != nil {
			w.Fatal(err)
		}
		other := w.create("counter")
		starts.Store(time.Now().Add(time.Second).UnixMicro())
		time.Sleep(2 * time.Second)
		if _, err := w.signal(other, ""); err == nil {
			w.Error("an ordinary match has survived")
		}
		w.lead(2)
		time.Sleep(2 * time.Minute)
		starts.Store(0)
		if _, err := w.signal(lobby.ID, ""); err != nil {
			w.Error("the lobby is gone:", err)
		}
	})
}
