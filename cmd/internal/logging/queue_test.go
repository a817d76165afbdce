package logging

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

// reading is a fake log destination that can stall, fail or run out of space.
type reading struct {
	turn  chan struct{} // a lock that the test holds to stall writes
	fails error         // the error that writes return
	room  int           // bytes accepted before failing
	out   io.Writer     // receives the accepted bytes
}

func (r *reading) Lock()   { r.turn <- struct{}{} }
func (r *reading) Unlock() { <-r.turn }

func (r *reading) Write(p []byte) (int, error) {
	r.Lock()
	defer r.Unlock()
	if r.fails == nil || r.room >= len(p) {
		r.room -= len(p)
		return r.out.Write(p)
	}
	n, _ := r.out.Write(p[:min(len(p)-2, r.room)]) // a partial write must lose text, not only the newline
	r.room -= n
	return n, r.fails
}

// TestNobodyWaitsForAReader checks that logging does not block if the process that reads the log stalls. It also checks
// that a notice appears in place of the lost lines.
func TestNobodyWaitsForAReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		r := &reading{out: &out, turn: make(chan struct{}, 1)}
		q := NewQueue(r)
		log := slog.New(q.Handler(slog.LevelInfo, "text"))
		r.Lock()
		long := strings.Repeat("x", 10_000)
		const lines = 3 * QueueBytesMax / 10_000
		for i := range lines {
			log.Info("one", "i", i, "long", long)
			if i == 0 {
				synctest.Wait() // the line is now being written
			}
		}
		q.Flush(time.Second) // returns even though the reader is stalled
		lost := q.Lost()
		if lost < lines/2 || lost > lines*3/4 {
			t.Errorf("%d of %d lines are lost", lost, lines)
		}
		r.Unlock()
		synctest.Wait()
		log.Info("last")
		q.Flush(time.Second)
		told := strings.Split(strings.TrimSpace(out.String()), "\n")
		if n := len(told); n != lines-int(lost)+2 || !strings.Contains(told[n-1], "msg=last") ||
			!strings.Contains(told[n-2], "level=WARN msg=\"log lines were lost here") ||
			!strings.HasSuffix(told[n-2], fmt.Sprintf(" lines=%d", lost)) {
			t.Errorf("%d lines, the last ones %.200q", n, told[n-2:])
		}
	})
}

// TestWhatWasLostIsTold checks that the number of lost log lines is logged once writing works again, even if nothing
// else is logged.
func TestWhatWasLostIsTold(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		r := &reading{out: &out, turn: make(chan struct{}, 1), fails: syscall.ENOSPC, room: 5}
		q := NewQueue(r)
		log := slog.New(q.Handler(slog.LevelInfo, "json"))
		for range 3 {
			log.Info("one")
			synctest.Wait()
		}
		time.Sleep(time.Minute)
		r.Lock()
		r.fails = nil
		r.Unlock()
		time.Sleep(retryEvery)
		synctest.Wait()
		first, rest, _ := strings.Cut(out.String(), "\n")
		if len(first) != 5 || !strings.Contains(rest, `"lines":3}`) || strings.Count(rest, "\n") != 1 {
			t.Errorf("written: %q", out.String())
		}
	})
}

// TestQueueCounts injects random write failures. Each line must either be written whole and in order, or be counted by
// a notice at the position where it was lost.
func TestQueueCounts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var out bytes.Buffer
		r := &reading{out: &out, turn: make(chan struct{}, 1)}
		q := NewQueue(r)
		q.notice = func(lost int) []byte { return fmt.Appendf(nil, "lost %d.\n", lost) }
		const lines = 50
		for i := range lines {
			if rapid.IntRange(0, 3).Draw(t, "changes") == 0 {
				r.Lock()
				r.fails = rapid.SampledFrom([]error{nil, syscall.EPIPE, syscall.ENOSPC}).Draw(t, "fails")
				r.room = rapid.IntRange(0, 30).Draw(t, "room")
				r.Unlock()
			}
			fmt.Fprintf(q, "line %d.\n", i)
			if rapid.Bool().Draw(t, "written") {
				q.Flush(time.Minute)
			}
		}
		q.Flush(time.Minute)
		r.Lock()
		r.fails = nil
		r.Unlock()
		fmt.Fprintf(q, "line %d.\n", lines)
		q.Flush(time.Minute)
		next := 0
		for text := range strings.Lines(out.String()) {
			var n int
			if _, err := fmt.Sscanf(text, "lost %d.\n", &n); err == nil {
				next += n
			} else if _, err := fmt.Sscanf(text, "line %d.\n", &n); err == nil {
				if n != next {
					t.Fatalf("line %d comes after %d lines:\n%s", n, next, out.String())
				}
				next++
			}
		}
		if next != lines+1 {
			t.Fatalf("%d lines are told of %d:\n%s", next, lines+1, out.String())
		}
	})
}

func TestDurationsHaveUnits(t *testing.T) {
	var out bytes.Buffer
	slog.New(handlerTo(&out, nil, false)).Info("waited", "for", 1500*time.Millisecond)
	if !strings.Contains(out.String(), `"for":"1.5s"`) {
		t.Errorf("logged %s", &out)
	}
}
