package logging

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// Readable is the format of a developer's server. It is like "auto", but on a terminal it prints an
// error and its stack trace on lines of their own.
const Readable = "readable"

// readable prints the records that have an error, and leaves the others to its Handler.
type readable struct {
	slog.Handler
	out   io.Writer
	attrs []slog.Attr
}

func (h readable) WithAttrs(attrs []slog.Attr) slog.Handler {
	return readable{h.Handler.WithAttrs(attrs), h.out, slices.Concat(h.attrs, attrs)}
}

func (h readable) Handle(ctx context.Context, r slog.Record) error {
	var problem, trace, details string
	note := func(a slog.Attr) bool {
		switch text := a.Value.Resolve().String(); {
		case a.Key == "error":
			problem = text
		case a.Key == "trace":
			trace = text
		case a.Key != "at" && text != "": // the error starts with its position
			details += fmt.Sprintf(" %s=%q", a.Key, text)
		}
		return true
	}
	for _, a := range h.attrs {
		note(a)
	}
	r.Attrs(note)
	if problem == "" || r.Level < slog.LevelWarn {
		return h.Handler.Handle(ctx, r)
	}
	if before, after, found := strings.Cut(problem, "; trace: "); found { // see script.Error
		problem = before
		trace = after
	}
	text := fmt.Sprintf("%s %s%s\n%s", r.Time.Format("15:04:05"), r.Message, details, problem)
	if trace != "" {
		text += "\n  at " + strings.ReplaceAll(trace, " < ", "\n  at ")
	}
	// Indenting all lines keeps a player's text from looking like another record.
	text = strings.ReplaceAll(text, "\n", "\n  ") + "\n"
	_, err := h.out.Write(jsonscan.Printable([]byte(text)))
	return err
}
