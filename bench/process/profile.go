package process

import (
	"context"
	"net/http"
	"strconv"
	"time"
)

// ProfileCPU records the server's CPU profile for some seconds, and returns it in pprof's format.
func (t *Throng) ProfileCPU(ctx context.Context, seconds int) ([]byte, error) {
	return t.send(ctx, http.MethodGet, "/debug/pprof/profile?seconds="+strconv.Itoa(seconds),
		time.Duration(seconds)*time.Second+ReadyWait)
}

// ProfileMutex is like ProfileCPU, but records the time spent waiting for locks.
func (t *Throng) ProfileMutex(ctx context.Context, seconds int) ([]byte, error) {
	return t.send(ctx, http.MethodGet, "/debug/pprof/mutex?seconds="+strconv.Itoa(seconds),
		time.Duration(seconds)*time.Second+ReadyWait)
}
