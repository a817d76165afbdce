package logging

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// Window is the period over which repeats of a message are limited.
	Window = 10 * time.Second
	// MessagesMax is the number of distinct messages that a Limiter tracks.
	MessagesMax = 256
)

// A Limiter drops log messages that repeat too often, and later logs how many it dropped.
type Limiter struct {
	out  slog.Handler
	now  func() time.Time
	most atomic.Int64 // records allowed per message and window; 0 means no limit

	mu      sync.Mutex
	windows map[message]*window
	order   []*window // the open windows, earliest end first
}

// A message is the key by which log records are rate-limited. Once MessagesMax is reached, all
// further messages share the zero key.
type message struct {
	level slog.Level
	text  string
}

// A window counts how often one log message was written or dropped during one rate-limiting period.
type window struct {
	message message
	ends    time.Time
	written int64
	dropped int64
}

// NewLimiter returns a limiter that passes each message to the handler at most the given number of
// times per Window. Zero means no limit.
func NewLimiter(out slog.Handler, most int, now func() time.Time) *Limiter {
	l := &Limiter{out: out, now: now, windows: map[message]*window{}}
	l.Allow(most)
	return l
}

// Allow sets how many times the same message may be logged per Window. Zero means no limit.
func (l *Limiter) Allow(most int) { l.most.Store(int64(most)) }

// Handler returns the handler that loggers write to.
func (l *Limiter) Handler() slog.Handler { return &handler{l, l.out} }

// Flush logs how many repeats of each message were dropped in the rate-limiting windows that have
// ended.
func (l *Limiter) Flush() { l.logDropped(l.take(l.now())) }

// Close ends all rate-limiting windows early, and logs how many records were dropped in each. The
// Limiter remains usable.
func (l *Limiter) Close() { l.logDropped(l.take(l.now().Add(Window))) }

// take removes and returns the rate-limiting windows that have ended by the given time.
func (l *Limiter) take(by time.Time) []*window {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.ended(by)
}

// ended removes and returns the windows that have ended by the given time. The caller must hold
// l.mu.
func (l *Limiter) ended(by time.Time) []*window {
	n := 0
	for n < len(l.order) && !l.order[n].ends.After(by) {
		delete(l.windows, l.order[n].message)
		n++
	}
	ended := l.order[:n:n]
	l.order = l.order[n:]
	return ended
}

// admit counts a log record and reports whether it may be written. It also returns the
// rate-limiting windows that have expired; the caller must log their drop counts before writing the
// record.
func (l *Limiter) admit(m message) (may bool, ended []*window) {
	now := l.now()
	most := l.most.Load()
	l.mu.Lock()
	defer l.mu.Unlock()
	ended = l.ended(now)
	if most == 0 {
		return true, ended
	}
	w := l.windows[m]
	if w == nil && len(l.windows) >= MessagesMax-1 { // too many distinct messages; share one limit
		m = message{}
		w = l.windows[m]
	}
	if w == nil {
		w = &window{message: m, ends: now.Add(Window)}
		l.windows[m] = w
		l.order = append(l.order, w)
	}
	if w.written >= most {
		w.dropped++
		return false, ended
	}
	w.written++
	return true, ended
}

// logDropped logs the number of records that each window dropped.
func (l *Limiter) logDropped(ended []*window) {
	for _, w := range ended {
		if w.dropped == 0 {
			continue
		}
		level, text := w.message.level, w.message.text
		if w.message == (message{}) {
			level, text = slog.LevelWarn, "one of many messages"
		}
		r := slog.NewRecord(l.now(), level,
			fmt.Sprintf("… and %d more like it were dropped", w.dropped), 0)
		r.AddAttrs(slog.String("message", text))
		_ = l.out.Handle(context.Background(), r) // there is nowhere to report the error
	}
}

// handler is a rate-limited slog.Handler. Handlers derived from it share its limiter.
type handler struct {
	limiter *Limiter
	slog.Handler
}

// Handle implements slog.Handler.
func (h *handler) Handle(ctx context.Context, r slog.Record) error {
	if r.Message == "audit" { // an audited change; see netio/admin/auditlog
		return h.Handler.Handle(ctx, r)
	}
	may, ended := h.limiter.admit(message{r.Level, r.Message})
	h.limiter.logDropped(ended)
	if !may {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h *handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &handler{h.limiter, h.Handler.WithAttrs(attrs)}
}

// WithGroup implements slog.Handler.
func (h *handler) WithGroup(name string) slog.Handler {
	return &handler{h.limiter, h.Handler.WithGroup(name)}
}
