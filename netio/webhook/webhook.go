// Package webhook posts events to a backend as CloudEvents batches, signed according to Standard
// Webhooks 1.0.0.
//
// A Sender makes one attempt at a time and belongs to one goroutine. Only a 2xx status is a
// success. It contacts only its URL's host, ignoring redirects and proxy environment variables.
// Errors omit the URL, whose path or query may be secret.
package webhook

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const (
	// AttemptMax is how long the webhook receiver has to respond to a batch of events.
	AttemptMax = 30 * time.Second

	contentType = "application/cloudevents-batch+json; charset=utf-8"
	// answerBytes limits how much of a response is read. The body is read only so that the
	// connection can be reused.
	answerBytes = 64 << 10

	secretPrefix            = "whsec_"
	secretLeast, secretMost = 24, 64 // allowed length of a decoded secret, in bytes
)

// ParseSecret decodes a whsec_ signing secret. The error never includes the secret.
func ParseSecret(text string) ([]byte, error) {
	encoded, has := strings.CutPrefix(text, secretPrefix)
	key, err := base64.StdEncoding.DecodeString(encoded)
	if !has || err != nil || len(key) < secretLeast || len(key) > secretMost {
		return nil, fmt.Errorf("want %s and %d to %d random bytes in base64: write one with "+
			"'echo %[1]s$(openssl rand -base64 32)'", secretPrefix, secretLeast, secretMost)
	}
	return key, nil
}

// Sender posts batches of events to one webhook URL.
type Sender struct {
	url, agent string
	keys       atomic.Pointer[[][]byte]
	client     *http.Client
}

// New returns a Sender that signs each request with every key. The agent argument is sent as the
// User-Agent header.
func New(url, agent string, keys [][]byte) *Sender {
	s := &Sender{url: url, agent: agent, client: &http.Client{
		Timeout:   AttemptMax,
		Transport: &http.Transport{MaxResponseHeaderBytes: answerBytes, DisableCompression: true},
		CheckRedirect: func(*http.Request, []*http.Request) error {
			return http.ErrUseLastResponse
		}}}
	s.SetKeys(keys)
	return s
}

// SetKeys replaces the signing keys. Any goroutine may call it.
func (s *Sender) SetKeys(keys [][]byte) { s.keys.Store(&keys) }

// Send posts any number of newline-terminated events. Identical batches get the same webhook-id.
func (s *Sender) Send(ctx context.Context, lines []byte) error {
	// Allocate a new body for each attempt, because net/http may still be reading the previous body
	// after its response has arrived.
	body := append(make([]byte, 0, len(lines)+1), '[')
	for line := range bytes.Lines(lines) {
		body = append(append(body, line[:len(line)-1]...), ',')
	}
	body = append(bytes.TrimSuffix(body, []byte{','}), ']')
	var connected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) { connected.Store(false) },
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }})
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url, bytes.NewReader(body))
	if err != nil {
		return withoutURL(err)
	}
	sum := sha256.Sum256(body)
	id, now := "msg_"+hex.EncodeToString(sum[:16]), strconv.FormatInt(time.Now().Unix(), 10)
	r.Header.Set("Content-Type", contentType)
	r.Header.Set("User-Agent", s.agent)
	r.Header.Set("Webhook-Id", id)
	r.Header.Set("Webhook-Timestamp", now)
	r.Header.Set("Webhook-Signature", sign(*s.keys.Load(), id, now, body))
	answer, err := s.client.Do(r)
	if err != nil && connected.Load() {
		return unanswered{withoutURL(err)}
	}
	if err != nil {
		return withoutURL(err)
	}
	defer answer.Body.Close()
	_, _ = io.CopyN(io.Discard, answer.Body, answerBytes) // only the status matters
	if answer.StatusCode/100 == 2 {
		return nil
	}
	return &refusal{answer.StatusCode, retryAfter(answer.Header.Get("Retry-After"))}
}

// Close closes idle connections.
func (s *Sender) Close() { s.client.CloseIdleConnections() }

// sign returns the value of the Webhook-Signature header, which has one signature for each key.
func sign(keys [][]byte, id, timestamp string, body []byte) string {
	all := make([]string, len(keys))
	for i, key := range keys {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(id + "." + timestamp + "."))
		mac.Write(body)
		all[i] = "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
	}
	return strings.Join(all, " ")
}

func withoutURL(err error) error {
	if e, ok := errors.AsType[*url.Error](err); ok {
		err = e.Err
	}
	return fmt.Errorf("post to the webhook: %w", err)
}

// refusal is the error for a non-2xx response.
type refusal struct {
	status int
	after  time.Duration
}

func (r *refusal) Error() string {
	text := fmt.Sprintf("the webhook answered %d %s", r.status, http.StatusText(r.status))
	if r.status/100 == 3 {
		text += ", and no redirect is followed: configure the final URL"
	}
	return text
}

// RetryAfter returns the delay that the receiver requested.
func (r *refusal) RetryAfter() time.Duration { return r.after }

// retryAfter parses a Retry-After header, which holds seconds or a date.
func retryAfter(header string) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if at, err := http.ParseTime(header); err == nil {
		return time.Until(at)
	}
	return 0
}
