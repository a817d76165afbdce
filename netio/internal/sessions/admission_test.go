package sessions

import (
	"testing"
	"time"
)

// crowd opens as many sessions as the window allows for five simulated seconds. The latency function receives a
// connection's number and the number of sessions being opened. crowd returns how many opened, and the last latency.
func crowd(
	w *openWindow, connections int, latency func(conn uint64, opening int) time.Duration,
) (opened int, last time.Duration) {
	replies := map[time.Duration][]uint64{}
	var conn uint64
	for now := time.Duration(0); now < 5*time.Second; now += time.Millisecond {
		for _, c := range replies[now] {
			w.finish(c, now)
			opened++
		}
		for ; w.hasRoom() && conn < 30_000; conn++ {
			w.started[conn] = now
			last = latency(conn, len(w.started))
			replies[now+last] = append(replies[now+last], conn)
		}
		if now%(100*time.Millisecond) == 0 {
			w.tick(now, connections)
		}
	}
	return opened, last
}

func TestWindowDoesNotSlowDistantShards(t *testing.T) {
	w := newOpenWindow()
	opened, _ := crowd(&w, 0, func(uint64, int) time.Duration { return 150 * time.Millisecond })
	if opened != 30_000 || w.limit != windowStart {
		t.Errorf("%d sessions opened and the idle limit is %d, want 30000 and %d", opened, w.limit, windowStart)
	}
}

func TestWindowKeepsSaturatedShardsResponsive(t *testing.T) {
	const cost = 40 * time.Millisecond // the shards open 125 sessions in five seconds
	w := newOpenWindow()
	opened, last := crowd(&w, 0, func(_ uint64, opening int) time.Duration { return time.Duration(opening) * cost })
	if opened < 110 || last > 3*openTarget {
		t.Errorf("%d sessions opened, the last in %v", opened, last)
	}
}

func TestWindowServesOtherShardsWhileOneHangs(t *testing.T) {
	w := newOpenWindow()
	opened, _ := crowd(&w, 0, func(conn uint64, _ int) time.Duration {
		if conn%3 == 0 || conn < windowStart {
			return time.Hour
		}
		return 5 * time.Millisecond
	})
	if opened < 20_000-windowStart {
		t.Errorf("%d sessions opened on the healthy shards, want about 20000", opened)
	}
}

// TestWindowAdmitsNormalTurnover checks that a slow loop still admits 417 players a second, the login rate of half a
// million players with 20-minute sessions.
func TestWindowAdmitsNormalTurnover(t *testing.T) {
	w := newOpenWindow()
	opened, _ := crowd(&w, 1_000_000, func(uint64, int) time.Duration { return 700 * time.Millisecond })
	if opened < 5*417 {
		t.Errorf("%d sessions opened in five seconds", opened)
	}
}
