package purchase

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/provider"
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

type request = provider.Request

type response struct {
	status int
	body   string
}

// send sends a request. It reports a network failure, a rate limit or a server error as an outage,
// and leaves other statuses to the caller.
func (s session) send(ctx context.Context, q request) (r response, err error) {
	place, err := s.budgets.Get(budget.Options{Name: "store " + s.store.String(),
		Running: RequestsMax, Wait: 2 * time.Second, Stall: 2 * time.Second}).Enter(ctx)
	if err != nil {
		return r, s.outage("too many requests are waiting for it")
	}
	defer func() { place.Leave(ctx.Err() != nil) }()
	got, outage := provider.Send(ctx, s.http, q, BodyBytesMax)
	if outage != nil {
		e := fault.Of(s.outage("%s", outage.Cause))
		e.Retry = cmp.Or(outage.Retry, e.Retry)
		return r, e
	}
	return response{got.Status, strings.ToValidUTF8(string(got.Body), "\uFFFD")}, nil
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

// number returns 0 for a missing or invalid integer.
func (s scalar) number() int {
	n, _ := strconv.Atoi(string(s))
	return n
}

// micros converts Unix milliseconds to microseconds. It returns 0 for a missing or invalid time.
func (s scalar) micros() int64 {
	if millis, _ := strconv.ParseFloat(string(s), 64); millis > 0 && millis < 1e15 {
		return int64(millis) * 1000
	}
	return 0
}
