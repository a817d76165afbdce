package nakama

import (
	"net/http"
	"slices"
	"strings"

	"github.com/thronggrid/throng/netio/internal/httpserver"
)

// Request headers that browsers may send. allowedHeaders need CORS permission; freeHeaders do not.
var (
	allowedHeaders = strings.Split(httpserver.CORSHeaders, ",")
	freeHeaders    = []string{"Accept", "Accept-Language", "Content-Language", "Origin"}
)

var allowedMethods = strings.Split(httpserver.CORSMethods, ",")

// allowOrigin sets the CORS headers that allow any origin. It reports whether the request was a
// preflight, which it has then answered.
func allowOrigin(w http.ResponseWriter, r *http.Request) (answered bool) {
	preflight := httpserver.IsPreflight(r)
	if preflight || r.Header.Get("Origin") != "" {
		w.Header().Set("Access-Control-Allow-Origin", "*")
	}
	if !preflight {
		return false
	}
	method := r.Header.Get("Access-Control-Request-Method")
	if !slices.Contains(allowedMethods, method) {
		w.WriteHeader(http.StatusMethodNotAllowed)
		return true
	}
	var allowed []string
	for _, asked := range r.Header.Values("Access-Control-Request-Headers") {
		for name := range strings.SplitSeq(asked, ",") {
			name = http.CanonicalHeaderKey(strings.TrimSpace(name))
			switch {
			case name == "" || slices.Contains(freeHeaders, name):
			case slices.Contains(allowedHeaders, name):
				allowed = append(allowed, name)
			default:
				w.WriteHeader(http.StatusForbidden)
				return true
			}
		}
	}
	w.Header().Set("Access-Control-Allow-Methods", method)
	if len(allowed) > 0 {
		w.Header().Set("Access-Control-Allow-Headers", strings.Join(allowed, ","))
	}
	w.WriteHeader(http.StatusOK)
	return true
}
