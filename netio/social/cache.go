package social

import (
	"context"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

const (
	keysFreshFor = 10 * time.Minute // older keys are fetched again
	keysKeptFor  = 48 * time.Hour   // older keys are not used, even during an outage

	throttleBurst    = 3
	throttleInterval = 5 * time.Second
)

// throttle allows throttleBurst events at once, and then one per throttleInterval.
type throttle struct {
	mu   sync.Mutex
	next time.Time // the earliest time of the next event
}

func (t *throttle) allow(now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if now.Before(t.next) {
		return false
	}
	credit := min(now.Sub(t.next), (throttleBurst-1)*throttleInterval)
	t.next = now.Add(throttleInterval - credit)
	return true
}

// pause allows no event before the given time.
func (t *throttle) pause(until time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.next = until
}

// cached holds a provider's public keys or certificate. Fetches are shared and throttled, so that
// clients cannot flood the provider by naming unknown keys.
type cached[T any] struct {
	fetches throttle

	mu      sync.Mutex
	value   T
	fetched time.Time     // when value was fetched
	err     error         // the result of the last fetch
	running chan struct{} // closed when the current fetch ends; nil if there is none
}

// get returns the cached value, after trying to fetch it if it is old or not sufficient for the
// caller. A sufficient value is returned even if the fetch fails. An insufficient value is returned
// only if the last fetch succeeded.
func (k *cached[T]) get(
	ctx context.Context, c check, sufficient func(T) bool, fetch func(context.Context) (T, error),
) (T, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	now := c.options.Now()
	usable := func(life time.Duration) bool {
		return now.Sub(k.fetched) < life && sufficient(k.value)
	}
	if usable(keysFreshFor) {
		return k.value, nil
	}
	if k.running == nil && k.fetches.allow(now) {
		k.running = make(chan struct{})
		go k.refresh(c, fetch)
	}
	// During an outage, logins that can use the old value do not wait for further attempts.
	if running := k.running; running != nil && (k.err == nil || !usable(keysKeptFor)) {
		k.mu.Unlock()
		select {
		case <-running:
		case <-ctx.Done():
		}
		k.mu.Lock()
	}
	switch {
	case usable(keysKeptFor):
		return k.value, nil
	case ctx.Err() != nil:
		return k.value, c.unavailable("the request timed out")
	}
	return k.value, k.err
}

// refresh fetches the value. It has its own context, because several logins may wait for it.
func (k *cached[T]) refresh(c check, fetch func(context.Context) (T, error)) {
	value, err := fetch(context.Background())
	k.mu.Lock()
	defer k.mu.Unlock()
	switch now := c.options.Now(); {
	case err == nil:
		k.value, k.fetched = value, now
	case fault.CodeOf(err) == fault.Unauthenticated: // there is no valid key at this URL
		k.fetches.pause(now.Add(time.Minute))
	case fault.Of(err).Retry > throttleInterval:
		k.fetches.pause(now.Add(fault.Of(err).Retry))
	}
	if err != nil && !k.fetched.IsZero() {
		c.Skipped(c.Provider, "refresh the cached keys", err)
	}
	close(k.running)
	k.running, k.err = nil, err
}
