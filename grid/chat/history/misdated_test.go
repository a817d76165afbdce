package history_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// TestMisdatedMessagesExpire sends runs of messages with a clock that is ahead. Each run must expire exactly when its
// successor does, whether its wrong date is still to come or has passed.
func TestMisdatedMessagesExpire(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := newLeader(t)
		l.level = 7
		send := func(key, label string) (times []int64) {
			for range rapid.SampledFrom([]int{1, 3, 250, 600}).Draw(t, label) {
				l.send(ada, key)
				times = append(times, l.now)
			}
			return times
		}
		send(lobby[:len(lobby)-1], "in an earlier room") // varies where the pages end
		times := send(lobby, "at first")
		trueTime := l.now
		l.now += rapid.SampledFrom([]int64{2000, 1 << 40}).Draw(t, "ahead")
		times = append(times, send(lobby, "misdated")...)
		l.now = trueTime
		times = append(times, send(lobby, "after the repair")...)
		l.now += 1500
		times = append(times, send(lobby, "much later")...)
		l.flush()
		if rapid.Bool().Draw(t, "evict") {
			l.evict()
		}

		all := l.texts(lobby, 0)
		before := rapid.Int64Range(0, l.now+1).Draw(t, "before")
		expired := 0
		for i, time := range times {
			if time < before {
				expired = i + 1
			}
		}
		l.expire(before)
		if got := l.texts(lobby, 0); !slices.Equal(got, all[expired:]) {
			t.Fatalf("%d of %d messages are left, want %d", len(got), len(all), len(all)-expired)
		}
	})
}

// Replicas of release 0.6.0 stop at the misdated message.
func TestMisdatedMessageStaysInMemoryAtLevel6(t *testing.T) {
	l := newLeader(t)
	l.level = 6
	for _, l.now = range []int64{1000, 10, 20} {
		l.send(ada, lobby)
	}
	l.flush()
	l.expire(15)
	if got := l.texts(lobby, 0); len(got) != 3 {
		t.Errorf("the messages are %q", got)
	}
}
