package requests

import (
	"testing"

	"github.com/thronggrid/throng/netio/wire"
)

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
