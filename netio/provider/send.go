package provider

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// Request is a request to a provider. It is a POST if it has a body, and otherwise a GET.
type Request struct {
	URL           string
	Authorization string // the value of that header; optional
	Form          url.Values
	JSON          string
	OCSP          []byte // a request for a certificate's status
}

// Reply is a provider's response.
type Reply struct {
	Status int
	Body   []byte
}

// Outage describes a failure after which a request can be retried.
type Outage struct {
	Cause string        // safe to log and to show to players
	Retry time.Duration // the delay that the provider asks for, up to five minutes, or 0
}

// Send makes a request. It returns an Outage for a network failure, a server error, a rate limit,
// or a body of more than limit bytes. The caller interprets all other statuses.
func Send(ctx context.Context, client *http.Client, q Request, limit int) (Reply, *Outage) {
	out, err := q.build(ctx)
	if err != nil {
		return Reply{}, &Outage{Cause: "its URL is invalid"}
	}
	in, err := client.Do(out)
	if err != nil {
		return Reply{}, &Outage{Cause: Cause(err)}
	}
	defer in.Body.Close()
	switch body, err := io.ReadAll(io.LimitReader(in.Body, int64(limit)+1)); {
	case in.StatusCode >= 500 || in.StatusCode == http.StatusTooManyRequests:
		seconds, _ := strconv.Atoi(in.Header.Get("Retry-After")) // 0 if absent or a date
		return Reply{}, &Outage{fmt.Sprint("HTTP status ", in.StatusCode),
			time.Duration(max(0, min(seconds, 300))) * time.Second}
	case err != nil:
		return Reply{}, &Outage{Cause: Cause(err)}
	case len(body) > limit:
		return Reply{}, &Outage{Cause: fmt.Sprintf("its reply is larger than %d bytes", limit)}
	default:
		return Reply{in.StatusCode, body}, nil
	}
}

func (q Request) build(ctx context.Context) (*http.Request, error) {
	body, contentType := q.JSON, "application/json; charset=UTF-8"
	if q.Form != nil {
		body, contentType = q.Form.Encode(), "application/x-www-form-urlencoded"
	}
	if q.OCSP != nil {
		body, contentType = string(q.OCSP), "application/ocsp-request"
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, q.URL, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	if body != "" {
		r.Method = http.MethodPost
		r.Header.Set("Content-Type", contentType)
	}
	if q.Authorization != "" {
		r.Header.Set("Authorization", q.Authorization)
	}
	return r, nil
}

// Cause describes a network error without quoting it, because it can contain a URL with secrets.
func Cause(err error) string {
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return "the request timed out"
	case errors.As(err, new(*net.DNSError)):
		return "the DNS lookup failed"
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return "its TLS certificate is not trusted"
	}
	return "the connection failed"
}
