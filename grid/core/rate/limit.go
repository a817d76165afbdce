// Package rate implements token bucket rate limiting. A Limit defines the refill rate, and Buckets
// keeps one bucket per user or address for all edges.
//
// A bucket is a single number: the time at which it will be full again, in nanoseconds since an
// arbitrary epoch. Idle buckets therefore need no updates, and zero is a full bucket. Callers pass
// in the current time, and must all use the same clock.
package rate

import (
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// FloodFactor is the multiple of the rate limit above which a client is disconnected. Below it,
// excess requests are only rejected.
const FloodFactor = 4

// Cost is the share of a token that a request takes, from 1 to Whole.
type Cost int64

// Whole is the cost of an ordinary request.
const Whole Cost = 8192

// Limit defines a bucket's refill rate and capacity. The zero value is unlimited.
type Limit struct {
	interval int64       // nanoseconds to refill one token; 0 means unlimited
	burst    int64       // nanoseconds to refill an empty bucket
	flood    int64       // a client is flooding if its bucket needs longer than this to refill
	refusal  fault.Error // error for excess requests, without its retry delay
	key      string      // the configuration key
	flooding string      // disconnect message for a flooding client
}

// Every returns a limit of one request per interval with the given burst size. key is the
// configuration key to mention in errors.
func Every(interval time.Duration, burst int, key string) Limit {
	l := Limit{interval: int64(interval), burst: int64(burst) * int64(interval), key: key}
	// Set the flood threshold high enough that a client is not disconnected just because all of its
	// in-flight requests are rejected once.
	l.flood = 2*l.burst + grid.RequestsMax*l.interval
	l.refusal = *fault.New(fault.ResourceExhausted,
		"more than the %.0f requests per second that %s allows: retry after the delay in this "+
			"error, and slow down", float64(time.Second)/float64(interval), key)
	l.flooding = fmt.Sprintf("requests arrive more than %d times as fast as %s allows: slow "+
		"down and respect retry delays", FloodFactor, key)
	return l
}

// Setting returns the configuration key of the limit.
func (l *Limit) Setting() string { return l.key }

// Bounds reports whether the limit is enabled.
func (l *Limit) Bounds() bool { return l.interval != 0 }

// Take charges one request to a bucket. A bucket is represented by the time at which it will be
// full again, and the first result is that time after the charge. The second result is 0 if the
// request is allowed, and otherwise the time until a token is available.
//
// A rejected request still costs a fraction of a token, which penalises clients that do not back
// off.
func (l *Limit) Take(bucket, now int64) (after, over int64) { return l.Charge(bucket, now, Whole) }

// Charge is like Take, for a request that may cost less than a token.
func (l *Limit) Charge(bucket, now int64, cost Cost) (after, over int64) {
	bucket = max(bucket, now)
	if l.interval == 0 {
		return bucket, 0
	}
	refill := l.interval
	if cost < Whole {
		refill = refill * int64(cost) / int64(Whole)
	}
	over = bucket + refill - now - l.burst
	if over <= 0 {
		return bucket + refill, 0
	}
	return min(bucket+l.interval/FloodFactor, now+l.flood+1), over
}

// Floods reports whether the client is so far over the limit that it should be disconnected.
func (l *Limit) Floods(bucket, now int64) bool { return bucket-now > l.flood }

// Flooding returns the disconnect message for a flooding client.
func (l *Limit) Flooding() string { return l.flooding }

// Refusal returns the error for a rejected request, given the wait time from Take. Each rejection
// increases the wait time. Requests in a rejected burst therefore get increasing retry delays, and
// their retries arrive at the allowed rate.
func (l *Limit) Refusal(over int64) fault.Error {
	e := l.refusal
	ms := (FloodFactor*time.Duration(over) + time.Millisecond - 1) / time.Millisecond
	e.Retry = ms * time.Millisecond
	return e
}
