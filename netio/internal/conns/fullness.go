package conns

import (
	"sync/atomic"
	"time"
)

// Match data is never refused for lack of CPU time, and each new player adds to it for minutes. A
// loop that keeps delivering it late is therefore full, and takes no new players.
const (
	fullTicks    = 8    // the length of the moving averages
	fullMessages = 1000 // with fewer messages per second, something else causes the delay
)

// fullness detects that running matches take all of a loop's time.
type fullness struct {
	messages int           // match data written since the last tick
	waited   time.Duration // the sum of their delays

	rate  float64       // moving average of the messages per second
	delay time.Duration // moving average of a message's delay
	full  atomic.Bool   // handlers of HTTP/2 read it too
}

// noteTick updates the averages. The tick's lag stands for the time that data waits to be read.
func (f *fullness) noteTick(lag, interval time.Duration) {
	delay := lag + f.waited/time.Duration(max(f.messages, 1))
	delay = min(delay, 3*lagMax) // one long pause must not count for long
	f.delay += (delay - f.delay) / fullTicks
	f.rate += (float64(f.messages)/interval.Seconds() - f.rate) / fullTicks
	f.messages = 0
	f.waited = 0
	f.full.Store(f.delay > lagMax && f.rate >= fullMessages)
}

// NoteMatchData records that messages of running matches have taken some time to write.
func (l *Loop) NoteMatchData(messages int, took time.Duration) {
	l.fullness.messages += messages
	l.fullness.waited += time.Duration(messages) * took
}

// AdmitPlayer reports whether the loop has room for a player who logs in or looks for a match. It
// is safe for concurrent use.
func (l *Loop) AdmitPlayer() bool {
	full := l.fullness.full.Load()
	if full {
		l.Counts.Overloaded.Add(1)
	}
	return !full
}
