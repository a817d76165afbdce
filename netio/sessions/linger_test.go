package sessions

import (
	"testing"
	"time"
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
