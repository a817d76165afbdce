package logging

import (
	"log/slog"
	"strings"
	"testing"
)

func TestReadableErrors(t *testing.T) {
	var out strings.Builder
	log := slog.New(readable{Handler: slog.NewTextHandler(&out, nil), out: &out})
	log.With("function", "greet", "at", "a.ts:3", "trace", "a.ts:3 < main.ts:9").
		Warn("a script failed", "error", "a.ts:3: no \x1b[2J\nname")
	const want = ` a script failed function="greet"
  a.ts:3: no \u001b[2J
  name
    at a.ts:3
    at main.ts:9
`
	if got := out.String()[len("15:04:05"):]; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	out.Reset()
	log.Info("ready")
	if !strings.Contains(out.String(), "msg=ready") {
		t.Errorf("another record is %q", &out)
	}
}
