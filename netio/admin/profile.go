package admin

import (
	"net/http"
	"net/http/pprof"
	"os"
	"strconv"
	"strings"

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
