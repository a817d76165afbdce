package harness

import (
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/thronggrid/throng/grid/script/nk"
)

// responses answers the modules' HTTP requests during a test, without using the network.
type responses struct {
	mu  sync.Mutex
	all []response
}

type response struct {
	prefix string // URLs with this prefix get the response
	code   int
	body   string
}

// add implements test.respond(url, code, body).
func (s *responses) add(c nk.Call) {
	r := response{c.CheckString(1), c.CheckInt(2), payload(c, 3)}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = slices.DeleteFunc(s.all, func(x response) bool { return x.prefix == r.prefix })
	s.all = append(s.all, r)
}

// RoundTrip implements http.RoundTripper. The latest response that fits the URL wins.
func (s *responses) RoundTrip(q *http.Request) (*http.Response, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range slices.Backward(s.all) {
		if strings.HasPrefix(q.URL.String(), r.prefix) {
			body := io.NopCloser(strings.NewReader(r.body))
			return &http.Response{StatusCode: r.code, Body: body, Request: q}, nil
		}
	}
	return nil, errors.New("tests cannot reach other servers: set a response with test.respond")
}
