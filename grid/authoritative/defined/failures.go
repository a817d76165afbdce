package defined

import (
	"cmp"
	"log/slog"
	"strings"
)

const (
	// Failures are counted by the first failureKeyBytes of their texts. Those after the first
	// failureTextsMax are counted together.
	failureKeyBytes = 100
	failureTextsMax = 32
	// loggedBytesMax cuts off a text that may repeat a player's input.
	loggedBytesMax = 4 << 10
)

// Failure is an error that one player has caused. It does not end the match.
type Failure struct {
	Text   string // for the player
	Detail string // for the log, if there is more to say, such as a stack trace
}

// failureLog logs each text only for the 1st, 2nd, 4th, 8th… time, because a player can repeat it.
type failureLog struct {
	log   *slog.Logger
	times map[string]int
}

// note counts the failure of a callback. A message also has a name.
func (l *failureLog) note(callback, name string, f *Failure) {
	if l.times == nil {
		l.times = map[string]int{}
	}
	key := prefix(f.Text, failureKeyBytes)
	if l.times[key] == 0 && len(l.times) >= failureTextsMax {
		key = ""
	}
	l.times[key]++
	times := l.times[key]
	isPowerOfTwo := times&(times-1) == 0
	if !isPowerOfTwo {
		return
	}
	log := l.log
	if name != "" {
		log = log.With("name", name)
	}
	log.Warn(callback+" failed", "times", times,
		"error", prefix(cmp.Or(f.Detail, f.Text), loggedBytesMax))
}

// prefix returns a copy, so that it does not keep a long text in memory.
func prefix(text string, bytes int) string { return strings.Clone(text[:min(len(text), bytes)]) }
