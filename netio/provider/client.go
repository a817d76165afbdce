// Package provider has the code that the clients of login providers and app stores share: sending
// requests, classifying outages, and decoding signed data. Its HTTP client can send all requests to
// a mock server instead, so callers need only the real URLs.
package provider

import (
	"net/http"
	"net/url"
	"strings"
)

// idleConnections is how many unused connections to each host are kept open.
const idleConnections = 64

// NewHTTPClient returns a client that follows no redirects. If mockURL is not empty, a request for
// https://HOST/PATH is sent to mockURL/HOST/PATH. Callers must set their own timeouts.
func NewHTTPClient(mockURL string) *http.Client {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.MaxIdleConnsPerHost, transport.MaxResponseHeaderBytes = idleConnections, 64<<10
	client := &http.Client{Transport: transport,
		CheckRedirect: func(*http.Request, []*http.Request) error {
			return http.ErrUseLastResponse
		}}
	if mockURL != "" {
		client.Transport = mockTransport{transport, strings.TrimRight(mockURL, "/")}
	}
	return client
}

type mockTransport struct {
	*http.Transport
	base string
}

func (m mockTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	to, err := url.Parse(m.base + "/" + r.URL.Host + r.URL.EscapedPath())
	if err != nil {
		return nil, err
	}
	to.RawQuery = r.URL.RawQuery
	r = r.Clone(r.Context())
	r.URL, r.Host = to, ""
	return m.Transport.RoundTrip(r)
}
