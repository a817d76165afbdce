package develop

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/nakama"
)

func TestTemplatesAreValidRequests(t *testing.T) {
	for _, m := range nakama.Methods {
		if _, err := m.DecodeRequest([]byte(template(m.Request))); err != nil {
			t.Errorf("%s: %s: %v", m.Name, template(m.Request), err)
		}
	}
}

func TestEveryLogLineIsReturnedOrCounted(t *testing.T) {
	b, q := NewLogBuffer(), LogQuery{After: map[uint32]LogPosition{}}
	log := b.Tee(slog.New(slog.DiscardHandler))
	for _, count := range []int{0, 1, LogBatchMax, LogBatchMax + 1, 3 * LogLinesMax, 0, 2} {
		for i := range count {
			log.Info(fmt.Sprint(i))
		}
		batch, left := b.Read(1, q), count
		for _, line := range batch.Lines {
			if left -= max(1, line.Dropped); line.Dropped == 0 && line.Message != fmt.Sprint(left) {
				t.Fatalf("got %+v, want line %d", line, left)
			}
		}
		if left != 0 || len(batch.Lines) != min(count, LogBatchMax+1) {
			t.Errorf("of %d lines, %d were returned and %d lost", count, len(batch.Lines), left)
		}
		q.After[1] = batch.End
	}
	if lines := NewLogBuffer().Read(1, q).Lines; len(lines) != 1 || !lines[0].Restarted {
		t.Errorf("after a restart: %+v", lines)
	}
}

func TestLogFiltersAndLimits(t *testing.T) {
	b, long := NewLogBuffer(), strings.Repeat("€", 1<<20)
	log := b.Tee(slog.New(slog.DiscardHandler))
	log.Debug("the main log does not take this line")
	log.With("user", "Ann").Warn("Shop", "item", 7)
	log.Info(long, long, long)
	for filter, want := range map[LogFilter]int{
		{}: 2, {Node: 1}: 2, {Node: 2}: 0, {Query: "sHOP"}: 1, {Query: "user=ann item=7"}: 1,
		{Level: new(slog.LevelWarn)}: 1, {Level: new(slog.LevelError)}: 0,
	} {
		if got := len(b.Read(1, LogQuery{LogFilter: filter}).Lines); got != want {
			t.Errorf("%+v: got %d lines, want %d", filter, got, want)
		}
	}
	if l := b.Read(1, LogQuery{}).Lines[0]; max(len(l.Message), len(l.Fields)) > LogTextBytesMax+len("…") {
		t.Errorf("a line keeps %d and %d bytes", len(l.Message), len(l.Fields))
	}
}
