package logging

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"os"
	"time"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// Handler returns a slog.Handler that writes to the queue. The format "auto" selects text on a
// terminal and JSON otherwise. The queue uses the same format to report lost lines, so Handler must
// be called before the first Write.
func (q *Queue) Handler(level slog.Leveler, format string) slog.Handler {
	text := format == "text" || format != "json" && isTerminal(q.out)
	q.notice = func(lost int) []byte {
		var b bytes.Buffer
		r := slog.NewRecord(time.Now(), slog.LevelWarn,
			"log lines were lost here: the reader stalled or the disk was full", 0)
		r.AddAttrs(slog.Int("lines", lost))
		_ = handlerTo(&b, nil, text).Handle(context.Background(), r) // a Buffer write cannot fail
		return b.Bytes()
	}
	h := handlerTo(q, level, text)
	if text && format == Readable {
		return readable{Handler: h, out: q}
	}
	return h
}

func handlerTo(w io.Writer, level slog.Leveler, text bool) slog.Handler {
	options := &slog.HandlerOptions{Level: level}
	if text {
		return slog.NewTextHandler(w, options)
	}
	options.ReplaceAttr = func(_ []string, a slog.Attr) slog.Attr {
		if a.Value.Kind() == slog.KindDuration { // the default is a bare number of nanoseconds
			a.Value = slog.StringValue(a.Value.Duration().String())
		}
		return a
	}
	return slog.NewJSONHandler(printable{w}, options)
}

// printable escapes the control characters that slog's JSON handler leaves in a record.
type printable struct{ io.Writer }

func (p printable) Write(record []byte) (int, error) {
	_, err := p.Writer.Write(jsonscan.Printable(record))
	return len(record), err
}

func isTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
