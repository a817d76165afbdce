package admin

import (
	"net/http"
	"net/http/pprof"
	"net/url"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

const profilePath = "/debug/pprof/"

// profile serves the pprof profile that the path names.
func (s *Server) profile(w http.ResponseWriter, r *http.Request) {
	serve := pprof.Index // serves the index page and every profile not listed below
	switch strings.TrimPrefix(r.URL.Path, profilePath) {
	case "cmdline":
		// Return only the program name. The arguments may contain passwords, and profiles are often
		// shared.
		serve = func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(os.Args[0])) }
	case "profile":
		serve = pprof.Profile
	case "mutex", "block":
		serve = s.contention.serve
	case "symbol":
		serve = pprof.Symbol
	case "trace":
		serve = pprof.Trace
	}
	if err := checkSeconds(r.URL.Query().Get("seconds")); err != nil {
		fail(w, err)
		return
	}
	serve(w, r)
}

const (
	contentionSeconds = "10"                   // the default duration of a mutex or block profile
	mutexFraction     = 5                      // one in this many waits for a lock is sampled
	blockRate         = 100 * time.Microsecond // every wait of at least this long is sampled
)

// contention samples the waits of goroutines only while somebody takes a mutex or block profile,
// because sampling slows down every wait.
type contention struct {
	mu       sync.Mutex
	profiles int // how many are being taken
}

func (c *contention) serve(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	if query.Get("seconds") == "" && query.Get("debug") == "" { // pprof refuses both together
		r = r.Clone(r.Context())
		r.Form = url.Values{"seconds": {contentionSeconds}}
	}
	c.add(1)
	defer c.add(-1)
	pprof.Index(w, r)
}

func (c *contention) add(profiles int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.profiles += profiles
	if c.profiles > 0 {
		runtime.SetMutexProfileFraction(mutexFraction)
		runtime.SetBlockProfileRate(int(blockRate))
	} else {
		runtime.SetMutexProfileFraction(0)
		runtime.SetBlockProfileRate(0)
	}
}

// checkSeconds validates a profile duration, because pprof accepts any value. An empty string
// selects pprof's default.
func checkSeconds(text string) error {
	seconds, err := strconv.ParseFloat(text, 64)
	if text == "" || err == nil && seconds > 0 && seconds <= ProfileSecondsMax {
		return nil
	}
	return fault.New(fault.InvalidArgument, "?seconds= must be a positive number of at most %d",
		ProfileSecondsMax)
}
