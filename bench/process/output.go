package process

import (
	"bytes"
	"errors"
	"io"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
)

type tail struct {
	mu sync.Mutex
	b  []byte // the child's latest output, at most 2 × LogTailBytes
	// crashed is set once b starts with a Go crash report. Its start names the cause, so it is
	// kept instead of its end.
	crashed bool
}

var crashStart = regexp.MustCompile(`(?m)^(panic|fatal error): `)

func (t *tail) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.b = append(t.b, b...)
	if at := crashStart.FindIndex(b); at != nil && !t.crashed {
		t.b, t.crashed = t.b[len(t.b)-len(b)+at[0]:], true
	}
	if t.crashed {
		t.b = t.b[:min(len(t.b), LogTailBytes)]
	} else if n := len(t.b) - LogTailBytes; n > LogTailBytes {
		t.b = append(t.b[:0], t.b[n:]...)
	}
	return len(b), nil
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.b[max(0, len(t.b)-LogTailBytes):])
}

// logFile is a writer that appends to a path. It opens the file per Write, so it needs no Close.
type logFile string

func (path logFile) Write(b []byte) (int, error) {
	f, err := os.OpenFile(string(path), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return 0, err
	}
	n, err := f.Write(b)
	return n, errors.Join(err, f.Close())
}

// tee returns a writer that writes to both w and t. As an exception, an *os.File is returned
// unchanged, so that the child process inherits its descriptor.
func (t *tail) tee(w io.Writer) io.Writer {
	switch w.(type) {
	case nil:
		return t
	case *os.File:
		return w
	}
	return io.MultiWriter(t, w)
}

type lineWriter struct {
	line    func(string)
	partial []byte // the unfinished last line, at most LogTailBytes
}

func (w *lineWriter) Write(b []byte) (int, error) {
	b, n := append(w.partial, b...), len(b)
	end := bytes.LastIndexByte(b, '\n') + 1
	for line := range strings.Lines(string(b[:end])) {
		w.line(strings.TrimRight(line, "\r\n"))
	}
	w.partial = b[max(end, len(b)-LogTailBytes):]
	return n, nil
}

// heapTrace reads the lines that the Go runtime writes with GODEBUG=gctrace=1:
//
//	gc 7 @1.2s 1%: … ms clock, … ms cpu, 40->41->21 MB, 42 MB goal, …
//
// In "40->41->21 MB", the last number is the live heap after the collection.
type heapTrace struct{ bytes atomic.Pointer[int64] }

func (h *heapTrace) live() (int64, bool) {
	if n := h.bytes.Load(); n != nil {
		return *n, true
	}
	return 0, false
}

var gcLine = regexp.MustCompile(`^gc .* \d+->\d+->(\d+) MB,`)

func liveHeap(line string) (int64, bool) {
	m := gcLine.FindStringSubmatch(line)
	if m == nil {
		return 0, false
	}
	n, err := strconv.ParseInt(m[1], 10, 64)
	return n << 20, err == nil
}

func (h *heapTrace) writer() io.Writer {
	return &lineWriter{line: func(line string) {
		if n, ok := liveHeap(line); ok {
			h.bytes.Store(&n)
		}
	}}
}
