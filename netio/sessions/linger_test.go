package sessions

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
)

// TestLinger: lingering writes leave with any other, when their time is over, or at shutdown. Once they have waited in
// vain, the next ones do not.
func TestLinger(t *testing.T) {
	over := func(l *Loop) { l.linger.over.Store(true) }
	for name, x := range map[string]struct {
		writes        int
		then          func(*Loop)
		leave, prompt bool
	}{
		"nothing":         {1, func(*Loop) {}, false, false},
		"another write":   {1, func(l *Loop) { l.Staged = true }, true, false},
		"a shutdown":      {1, func(l *Loop) { l.Shutdown = true }, true, false},
		"the time of few": {lingerWorth - 1, over, true, true},
		"that of many":    {lingerWorth, over, true, false},
	} {
		l := new(Loop)
		l.linger.timer = time.AfterFunc(time.Hour, func() {})
		for range x.writes {
			l.Linger()
		}
		x.then(l)
		if l.endLinger(); l.Staged != x.leave {
			t.Errorf("behind %s they leave: %v", name, l.Staged)
		}
		l.Staged = false
		if l.Linger(); l.Staged != x.prompt {
			t.Errorf("behind %s the next one leaves at once: %v", name, l.Staged)
		}
	}
}

// flushes counts how often a shard client is flushed.
type flushes struct {
	grid.ShardClient
	n int
}

func (f *flushes) Flush() { f.n++ }

// TestWhatLingersLeavesBeforeAWorkerChanges: and once.
func TestWhatLingersLeavesBeforeAWorkerChanges(t *testing.T) {
	l, shards := new(Loop), new(flushes)
	l.Shards, l.linger.timer = shards, time.AfterFunc(time.Hour, func() {})
	l.Linger()
	l.FlushLingering()
	if l.FlushLingering(); shards.n != 1 {
		t.Errorf("the shards were flushed %d times", shards.n)
	}
}
