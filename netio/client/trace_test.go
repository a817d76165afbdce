package client

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// A server error's trace id contains the connection's trace id and the frame id.
func TestTraces(t *testing.T) {
	const trace = 0x2a
	ids := make(chan uint32, 2)
	s := &script{
		serve: func(k *scripted, f wire.Frame) {
			ids <- f.ID
			k.fail(f, fault.Error{Code: fault.NotFound, Message: "not here"})
		},
		hello: func(k *scripted, f wire.Frame) { k.welcome(f, wire.Welcome{Trace: trace}) },
	}
	c := connect(t, startScript(t, s), Custom("player-0001"))
	if got, want := c.Trace(), "000000000000002a"; got != want {
		t.Errorf("the connection is %q, want %q", got, want)
	}
	for _, err := range []error{read(within(t), c), submit(within(t), c)} {
		e, want := fault.Of(err), wire.RequestTrace(trace, <-ids)
		if e.Trace != want || !strings.HasSuffix(e.Error(), "not here (trace "+want+")") {
			t.Errorf("%v has the trace %q, want %q", err, e.Trace, want)
		}
	}
}
