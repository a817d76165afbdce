package script

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/script/nk"
)

// errorRunesMax is the length at which the text of a RecentError is cut off.
const errorRunesMax = 500

// RecentError is the latest error of a function or job. The zero value means that there was none.
type RecentError struct {
	Time time.Time `json:"time"`
	Text string    `json:"text"`
}

// NewRecentError returns a shortened copy of an error.
func NewRecentError(at time.Time, err error) RecentError {
	return RecentError{at, fmt.Sprintf("%.*s", errorRunesMax, err.Error())}
}

// usage counts the calls of one registered function.
type usage struct {
	calls, failed, nanos atomic.Uint64
	lastError            atomic.Pointer[RecentError]
}

// countFailure records an error in the statistics of the called function.
func (c *invocation) countFailure(err error) {
	c.handler.failed.Add(1)
	c.handler.lastError.Store(new(NewRecentError(c.runtime.options.Now(), err)))
}

// FunctionStats describes a registered function's calls since the node loaded the modules.
type FunctionStats struct {
	nk.Key
	Language      string
	Calls, Failed uint64
	Time          time.Duration // the total duration of the calls, including waits
	LastError     RecentError
}

// Functions returns the statistics of all registered functions, in no particular order.
func (r *Runtime) Functions() (all []FunctionStats) {
	for k, h := range r.handlers {
		s := FunctionStats{Key: k, Language: h.language.Language, Failed: h.failed.Load(),
			Calls: h.calls.Load(), Time: time.Duration(h.nanos.Load())}
		if e := h.lastError.Load(); e != nil {
			s.LastError = *e
		}
		all = append(all, s)
	}
	return all
}
