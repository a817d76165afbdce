package requests

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestLinger checks that writes are batched until the timer fires or the size limit is reached. After a small batch,
// batching is switched off for a while.
func TestLinger(t *testing.T) {
	for name, x := range map[string]struct {
		writes, bytes        int
		fired, over, pausing bool
	}{
		"nothing":         {1, 1, false, false, false},
		"large ones":      {2, lingerBytesMax / 2, false, true, false},
		"the time of few": {lingerWorth - 1, 1, true, true, true},
		"timer with many": {lingerWorth, 1, true, true, false},
	} {
		l := new(Loop)
		g := &l.linger
		g.prompt, g.timer = lingerPause, time.AfterFunc(time.Hour, func() {})
		for i := range lingerPause + x.writes {
			if g.keeps(new(write), 1, make([]byte, x.bytes)) != (i >= lingerPause) {
				t.Fatalf("write %d is kept, or not, wrongly", i)
			}
		}
		if g.over.Store(x.fired); g.isOver() != x.over {
			t.Errorf("behind %s it is over: %v", name, !x.over)
		}
		if l.stageLingering(); len(g.writes) > 0 || g.keeps(new(write), 1, nil) == x.pausing {
			t.Errorf("behind %s there is a pause: %v", name, !x.pausing)
		}
	}
}

// Among running matches, a ticket would otherwise wait up to a quarter second for nothing.
func TestRelayingEndsTheLinger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _, _ := connect(t)
		l.linger.prompt = 0
		var ticket write
		ticket.q.Conn = 99 // a connection that has closed
		l.linger.keeps(&ticket, 1, nil)
		for _, relayed := range []bool{false, true} {
			l.relayed = relayed
			l.Flush()
			if sent := len(l.linger.writes) == 0; sent != relayed {
				t.Errorf("relayed: %v, but sent: %v", relayed, sent)
			}
		}
	})
}
