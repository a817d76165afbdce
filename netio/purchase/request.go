package purchase

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

const (
	// ReceiptBytesMax is the maximum size of a receipt.
	ReceiptBytesMax = 1 << 20
	// BodyBytesMax is the maximum size of a response from a store.
	BodyBytesMax = 4 << 20
	// RequestsMax is how many requests to one store may be in progress on a node.
	RequestsMax = 256

	// timeout covers all requests for one receipt. It leaves an API call time to record the result.
	timeout = 7 * time.Second
)

// request is a request to a store. It is a POST if it has a JSON body or a form.
type request struct {
	url, authorization string
	body               map[string]any
	form               url.Values
}

type response struct {
	status int
	body   string
}

// send sends a request. It reports a network failure, a rate limit or a server error as an outage,
// and leaves other statuses to the caller.
func (s session) send(ctx context.Context, q request) (r response, err error) {
	method, body, contentType := http.MethodPost, "", "application/json; charset=UTF-8"
	switch {
	case q.form != nil:
		body, contentType = q.form.Encode(), "application/x-www-form-urlencoded"
	case q.body != nil:
		body = encode(q.body)
	default:
		method = http.MethodGet
	}
	out, err := http.NewRequestWithContext(ctx, method, q.url, strings.NewReader(body))
	if err != nil {
		return r, s.outage("its URL is invalid")
	}
	out.Header.Set("Content-Type", contentType)
	if q.authorization != "" {
		out.Header.Set("Authorization", q.authorization)
	}
	place, err := s.budgets.Get(budget.Options{Name: "store " + s.store.String(),
		Running: RequestsMax, Wait: 2 * time.Second, Stall: 2 * time.Second}).Enter(ctx)
	if err != nil {
		return r, s.outage("too many requests are waiting for it")
	}
	defer func() { place.Leave(ctx.Err() != nil) }()
	got, err := s.http.Do(out)
	if err != nil {
		return r, s.networkFailure(err)
	}
	defer got.Body.Close()
	if got.StatusCode >= 500 || got.StatusCode == http.StatusTooManyRequests {
		e := fault.Of(s.outage("HTTP status %d", got.StatusCode))
		seconds, _ := strconv.Atoi(got.Header.Get("Retry-After")) // 0 if absent or a date
		e.Retry = time.Duration(max(1, min(seconds, 3600))) * time.Second
		return r, e
	}
	data, err := io.ReadAll(io.LimitReader(got.Body, BodyBytesMax+1))
	if err != nil {
		return r, s.networkFailure(err)
	}
	if len(data) > BodyBytesMax {
		return r, s.outage("its response exceeds %d bytes", BodyBytesMax)
	}
	return response{got.StatusCode, strings.ToValidUTF8(string(data), "\uFFFD")}, nil
}

// fetch sends a request, decodes the response into v and returns its text.
func (s session) fetch(ctx context.Context, q request, v any) (string, error) {
	r, err := s.send(ctx, q)
	return r.body, cmp.Or(err, s.decode(r, v))
}

// decode checks that a response is successful, and decodes its JSON into v unless v is nil.
func (s session) decode(r response, v any) error {
	switch {
	case r.status/100 != 2:
		return s.outage("HTTP status %d", r.status)
	case v != nil && json.Unmarshal([]byte(r.body), v) != nil:
		return s.malformed()
	}
	return nil
}

// outage returns the retryable error for a failure that is not the receipt's fault.
func (s session) outage(format string, args ...any) error {
	return purchase.Unavailable(
		"%s IAP verification is currently unavailable: %s. Try again later.",
		s.store.Title(), fmt.Sprintf(format, args...))
}

func (s session) malformed() error { return s.outage("its response is malformed") }

// networkFailure classifies an error without quoting it, because it can contain a URL or address.
func (s session) networkFailure(err error) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return s.outage("the request timed out")
	}
	if errors.As(err, new(*tls.CertificateVerificationError)) {
		return s.outage("the server does not trust its TLS certificate")
	}
	return s.outage("the connection failed")
}

// encode returns the JSON text of a value that cannot fail to encode.
func encode(v any) string {
	text, _ := json.Marshal(v)
	return string(text)
}

// plainID matches the IDs from clients that may go into a store's URL. It excludes escapes, padding
// and spaces, which could give one purchase several spellings that each count as new.
var plainID = regexp.MustCompile(`^[\w-][\w.-]{0,999}$`)

// scalar is a JSON string or number, as text. Stores send IDs and times in either form.
type scalar string

// UnmarshalJSON implements json.Unmarshaler.
func (s *scalar) UnmarshalJSON(text []byte) error {
	if text[0] == '"' {
		return json.Unmarshal(text, (*string)(s))
	}
	return json.Unmarshal(text, (*json.Number)(s))
}

// micros converts Unix milliseconds to microseconds. It returns 0 for a missing or invalid time.
func (s scalar) micros() int64 {
	if millis, _ := strconv.ParseFloat(string(s), 64); millis > 0 && millis < 1e15 {
		return int64(millis) * 1000
	}
	return 0
}
