package conns

import "testing"

// sweepLap runs one lap of the idle sweep.
func sweepLap(l *Loop) {
	l.advanceSweep(uint32(l.server.options.lapTicks()))
	for more := true; more; l.EndEvent() {
		more = l.sweepIdle()
	}
}

// TestFrozenWithUnreadReplies checks who disconnects a frozen client with unread replies. If Options.KernelEndsUnread
// is set, that is left to the kernel. Otherwise the ping timeout does it.
func TestFrozenWithUnreadReplies(t *testing.T) {
	for _, kernelEnds := range []bool{false, true} {
		l, _ := newFakeLoop(t)
		l.server.options.KernelEndsUnread = kernelEnds
		c := connect(l)
		c.Unread = 1000
		for range 5 * lapsPerPing {
			sweepLap(l)
		}
		if ended := c.k.State != Open; ended == kernelEnds {
			t.Errorf("the kernel ends it is %v, and we have is %v", kernelEnds, ended)
		}
	}
}

// TestSilenceInAnotherProtocol checks that an idle client of another protocol is pinged after half of PingAfter and
// disconnected within PingAfter.
func TestSilenceInAnotherProtocol(t *testing.T) {
	l := newWebLoop(t)
	c := &fakeClient{k: new(Conn)}
	l.Open(c, c.k, c.k)
	c.k.upgradeWebSocket([]byte(upgradeRequest))
	c.k.Greet(true)
	c.k.Welcome()
	l.EndEvent()
	for lap := 1; lap <= 6; lap++ {
		before := len(c.Got)
		sweepLap(l)
		pinged, ended := len(c.Got) > before, c.k.State != Open
		if ended != (lap == 6) || !ended && pinged != (lap == 4) {
			t.Errorf("in lap %d: pinged %v, ended %v", lap, pinged, ended)
		}
	}
}
