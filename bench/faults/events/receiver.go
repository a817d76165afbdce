package events

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

// receiver is the HTTP endpoint of the webhook. During a simulated outage it aborts requests, but
// keeps its port reserved.
type receiver struct {
	url    string
	key    [32]byte
	server http.Server

	mu   sync.Mutex
	away bool
	// leaving is set when an outage begins. The receiver then records one more batch but does not
	// reply, which forces the server to send a duplicate.
	leaving  bool
	byID     map[string]uint64 // the hash of each event
	found    map[write]string  // the ID of the event that each write caused
	last     time.Time         // arrival of the latest batch of events
	late     time.Time         // arrival of the last event delayed by over a second
	batches  int
	repeated int
	refused  int   // requests aborted during the outage
	wrong    error // the error of the first invalid batch of events
	wrongID  error // first case of a reused event ID, or of a write with two IDs
}

func listen() (*receiver, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	h := &receiver{url: "http://" + l.Addr().String(),
		byID: make(map[string]uint64), found: make(map[write]string)}
	rand.Read(h.key[:])
	h.server.Handler = h
	go h.server.Serve(l) // runs until close is called
	return h, nil
}

func (h *receiver) close() { _ = h.server.Close() }

func (h *receiver) secret() string { return "whsec_" + base64.StdEncoding.EncodeToString(h.key[:]) }

func (h *receiver) setAway(away bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.away, h.leaving = away, away
}

func (h *receiver) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	h.mu.Lock()
	defer h.mu.Unlock()
	if err == nil && (!h.away || h.leaving) {
		h.leaving = false
		h.wrong = cmp.Or(h.wrong, h.take(r.Header, body))
	}
	if err != nil || h.away {
		h.refused++
		panic(http.ErrAbortHandler)
	}
}

func (h *receiver) take(header http.Header, body []byte) error {
	h.batches++
	h.last = time.Now()
	sent := header.Get("Webhook-Timestamp")
	mac := hmac.New(sha256.New, h.key[:])
	fmt.Fprintf(mac, "%s.%s.%s", header.Get("Webhook-Id"), sent, body)
	seconds, _ := strconv.ParseInt(sent, 10, 64)
	switch {
	case header.Get("Webhook-Signature") != "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)):
		return errors.New("invalid signature")
	case time.Since(time.Unix(seconds, 0)).Abs() > eventTimeout:
		return fmt.Errorf("timestamp %q does not match the delivery time", sent)
	case !strings.HasPrefix(header.Get("Content-Type"), "application/cloudevents-batch+json"):
		return fmt.Errorf("unexpected content type %q", header.Get("Content-Type"))
	}
	var all []json.RawMessage
	if err := json.Unmarshal(body, &all); err != nil {
		return err
	}
	for _, text := range all {
		if err := h.note(text); err != nil {
			return fmt.Errorf("%s: %w", text, err)
		}
	}
	return nil
}

func (h *receiver) note(text []byte) error {
	var e struct {
		Specversion, ID, Source, Type string
		Time                          time.Time
		Data                          struct {
			Owner, Sender, User, Content, Name, Key string
			Score                                   int64
			Refunded                                bool
		}
	}
	if err := json.Unmarshal(text, &e); err != nil {
		return err
	}
	if e.Specversion != "1.0" || e.ID == "" || e.Source == "" || e.Type == "" {
		return errors.New("a required CloudEvents attribute is missing")
	}
	sum := xxhash.Sum64(text)
	if was, again := h.byID[e.ID]; again {
		if h.repeated++; was != sum {
			h.wrongID = cmp.Or(h.wrongID, fmt.Errorf("two events have the id %s", e.ID))
		}
		return nil
	}
	if h.byID[e.ID] = sum; h.last.Sub(e.Time) > time.Second {
		h.late = h.last
	}
	d := &e.Data
	number, _ := strconv.ParseInt(cmp.Or(d.Content, d.Name, d.Key), 10, 64)
	w := write{e.Type, cmp.Or(d.Owner, d.Sender, d.User), cmp.Or(number, d.Score)}
	switch {
	case e.Type == accountDeleted:
		w.number = deleted
	case e.Type == purchaseChanged && d.Refunded:
		w.number = refunded
	case e.Type == purchaseChanged:
		w.number = bought
	case w.number == 0:
		return nil // ignore events that no write caused, such as session events
	}
	if other, again := h.found[w]; again {
		h.wrongID = cmp.Or(h.wrongID, fmt.Errorf("one write has the ids %s and %s", other, e.ID))
	}
	h.found[w] = e.ID
	return nil
}

// await waits for an event for each of the writes, and returns the writes whose event never came.
func (h *receiver) await(ctx context.Context, all []write) (missing []write, err error) {
	came := func(w write) bool { return h.found[w] != "" }
	for begun := time.Now(); ctx.Err() == nil; process.Pause(ctx, 20*time.Millisecond) {
		h.mu.Lock()
		// Stop at the first missing event. Scanning all writes under the lock would block incoming
		// batches.
		for len(all) > 0 && came(all[0]) {
			all = all[1:]
		}
		over := len(all) == 0 || min(time.Since(h.last), time.Since(begun)) > eventTimeout
		if over {
			missing = slices.DeleteFunc(slices.Clone(all), came)
		}
		h.mu.Unlock()
		if over {
			break
		}
	}
	return missing, ctx.Err()
}

// caughtUp returns how long after the end of the outage events still arrived late.
func (h *receiver) caughtUp(back time.Time) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	return max(0, h.late.Sub(back))
}

func (h *receiver) conclude(r *report.Report, writes int, missing []write) {
	h.mu.Lock()
	defer h.mu.Unlock()
	r.Metric("acknowledged writes", float64(writes), "")
	r.Metric("events", float64(len(h.byID)), "")
	r.Metric("events that came again", float64(h.repeated), "")
	r.Metric("attempts while away", float64(h.refused), "")
	example := ""
	if len(missing) > 0 {
		example = fmt.Sprintf("; first missing: %v", missing[0])
	}
	r.Check("every acknowledged write has its event", len(missing) == 0 && writes > 0,
		"%d of %d%s", writes-len(missing), writes, example)
	check := func(name string, wrong error, right string) {
		if wrong != nil {
			right = wrong.Error()
		}
		r.Check(name, wrong == nil, "%s", right)
	}
	check("batches are signed CloudEvents", h.wrong, fmt.Sprintf("%d batches", h.batches))
	check("a write has one id, and an id one event", h.wrongID, fmt.Sprintf("%d ids", len(h.byID)))
}
