package develop

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
)

// The limits of a node's script log.
const (
	LogLinesMax     = 2000    // script log lines that a node keeps for the console
	LogBatchMax     = 250     // script log lines from one node in one reply
	LogTextBytesMax = 2 << 10 // the message of a script log line, and its fields together
)

// LogBuffer keeps a node's latest script log lines. It is safe for concurrent use.
type LogBuffer struct {
	mu    sync.Mutex
	end   LogPosition
	lines [LogLinesMax]*LogLine // line n is at index n % LogLinesMax
}

// LogPosition is a place in one node's log.
type LogPosition struct {
	Boot  int64  // identifies the buffer, and so changes when the node restarts
	Lines uint64 // the number of lines before the position
}

// NewLogBuffer returns an empty buffer.
func NewLogBuffer() *LogBuffer { return &LogBuffer{end: LogPosition{Boot: time.Now().UnixNano()}} }

// Tee returns a logger that writes to both the buffer and log. The buffer receives debug lines
// only if log does, and all other lines always.
func (b *LogBuffer) Tee(log *slog.Logger) *slog.Logger {
	return slog.New(slog.NewMultiHandler(log.Handler(), logHandler{buffer: b, main: log}))
}

// logHandler is the slog.Handler that writes to a LogBuffer.
type logHandler struct {
	buffer *LogBuffer
	main   *slog.Logger
	fields []byte
}

func (h logHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelInfo || h.main.Enabled(ctx, level)
}

func (h logHandler) WithGroup(string) slog.Handler { return h } // scripts have no groups

func (h logHandler) WithAttrs(all []slog.Attr) slog.Handler {
	for _, a := range all {
		h.fields = slices.Clip(appendField(h.fields, a))
	}
	return h
}

func (h logHandler) Handle(_ context.Context, r slog.Record) error {
	for a := range r.Attrs {
		h.fields = appendField(h.fields, a)
	}
	// Copy the message, which may be a small part of a script's large string.
	line := &LogLine{Time: r.Time, Level: r.Level, Message: strings.Clone(shorten(r.Message)),
		Fields: shorten(strings.TrimSpace(string(h.fields)))}
	b := h.buffer
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lines[b.end.Lines%LogLinesMax] = line
	b.end.Lines++
	return nil
}

func appendField(b []byte, a slog.Attr) []byte {
	if len(b) > LogTextBytesMax+1 {
		return b
	}
	return append(b, " "+shorten(a.Key)+"="+shorten(a.Value.Resolve().String())...)
}

func shorten(text string) string {
	if len(text) <= LogTextBytesMax {
		return text
	}
	return strings.ToValidUTF8(text[:LogTextBytesMax], "") + "…"
}

// LogQuery selects lines from the buffers of all nodes.
type LogQuery struct {
	LogFilter
	After map[uint32]LogPosition // by node number
}

// LogBatch is one node's reply to a LogQuery.
type LogBatch struct {
	Lines []LogLine // newest first
	End   LogPosition
}

// Read returns the newest lines that match a query, given this node's number. If the reader misses
// lines, the batch ends with a line that describes the gap.
func (b *LogBuffer) Read(node uint32, q LogQuery) (out LogBatch) {
	b.mu.Lock()
	lines, end := b.lines, b.end // filter a copy, so that a search does not hold up scripts
	b.mu.Unlock()
	if out.End = end; q.Node != 0 && q.Node != node {
		return out
	}
	after, gap := q.After[node], LogLine{Node: node, Time: time.Now()}
	if after.Boot != end.Boot {
		gap.Restarted, after.Lines = after.Boot != 0, 0
	}
	first := max(after.Lines, end.Lines-min(end.Lines, LogLinesMax))
	gap.Dropped = int(first - after.Lines)
	for n := end.Lines; n > first; n-- {
		line, full := *lines[(n-1)%LogLinesMax], len(out.Lines) == LogBatchMax
		if !full {
			line.Node, gap.Time = node, line.Time
		}
		switch {
		case !q.matches(&line):
		case full:
			gap.Dropped++
		default:
			out.Lines = append(out.Lines, line)
		}
	}
	if gap.Dropped > 0 || gap.Restarted {
		out.Lines = append(out.Lines, gap)
	}
	return out
}
