package rate

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

func perSecond(n, burst int) Limit {
	return Every(time.Second/time.Duration(n), burst, "a_rate")
}

// A bucket admits the same requests as a classic token counter. The test does not charge for rejected requests, because
// the classic counter does not.
func TestBucketIsThatOfTokens(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rate := rapid.IntRange(1, 1_000_000).Draw(t, "per second")
		r := perSecond(rate, rapid.IntRange(1, 50).Draw(t, "burst"))
		now := int64(1)
		var bucket int64
		tokens, since := r.burst, now // One token is represented by the nanoseconds that it takes to refill.
		for range rapid.IntRange(1, 200).Draw(t, "requests") {
			now += rapid.Int64Range(0, 3*r.interval).Draw(t, "pause")
			tokens, since = min(r.burst, tokens+now-since), now
			want := tokens >= r.interval
			after, over := r.Take(bucket, now)
			if (over == 0) != want {
				t.Fatalf("over %d with %d ns of tokens, an interval of %d", over, tokens, r.interval)
			}
			if want {
				bucket, tokens = after, tokens-r.interval
			} else if _, again := r.Take(bucket, now+over); again != 0 {
				t.Fatalf("refused for %d ns, and after that for %d", over, again)
			}
		}
	})
}

// A client that respects the retry delays is not treated as flooding, and all its requests eventually succeed.
func TestRetryAfterIsEnough(t *testing.T) {
	for _, limit := range []struct{ perSecond, burst int }{
		{1, 1}, {10, 1}, {10, 20}, {1000, 2000}, {1_000_000, 1},
	} {
		const requests = 128 // the most requests that a connection can have in flight
		r, bucket := perSecond(limit.perSecond, limit.burst), int64(0)
		var due [requests]int64
		for i := range due {
			due[i] = 1
		}
		now, last := int64(0), int64(0)
		for left := requests; left > 0; {
			next := 0
			for i := range due {
				if due[i] > 0 && (due[next] == 0 || due[i] < due[next]) {
					next = i
				}
			}
			now = max(now, due[next])
			after, over := r.Take(bucket, now)
			if bucket = after; r.Floods(bucket, now) {
				t.Fatalf("%+v: a client that waits as errors say is taken for a flood", limit)
			}
			if over > 0 {
				due[next] = now + r.Refusal(over).Retry.Nanoseconds()
				continue
			}
			due[next] = 0
			last = now
			left--
		}
		most := int64(32*requests)*r.interval + 8*requests*int64(time.Millisecond)
		if last > most {
			t.Errorf("%+v: all was done after %v", limit, time.Duration(last))
		}
	}
}

// A client that sends less than FloodFactor times the allowed rate only has requests rejected. A faster client is
// detected as flooding.
func TestFloods(t *testing.T) {
	r := perSecond(100, 10)
	ask := func(interval int64) (admitted int, flood bool) {
		var bucket, over int64
		for now := int64(1); now < int64(time.Minute); now += interval {
			if bucket, over = r.Take(bucket, now); over == 0 {
				admitted++
			}
			if r.Floods(bucket, now) {
				return admitted, true
			}
		}
		return admitted, false
	}
	if n, flood := ask(r.interval); flood || n < 5990 {
		t.Errorf("at the rate: %d let through in a minute, a flood: %v", n, flood)
	}
	if n, flood := ask(r.interval/FloodFactor + 1000); flood || n < 10 {
		t.Errorf("four times too fast: %d let through, a flood: %v", n, flood)
	}
	if n, flood := ask(r.interval / 8); !flood || n > 300 {
		t.Errorf("eight times too fast: %d let through, a flood: %v", n, flood)
	}
	var none Limit
	if after, over := none.Take(0, 7); over != 0 || none.Floods(after, 7) {
		t.Error("without a rate something is refused")
	}
}
