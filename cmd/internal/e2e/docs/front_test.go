package docs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestFrontPages checks that the pages that a visitor reads first stay short, and keep their subjects.
func TestFrontPages(t *testing.T) {
	for _, c := range []struct {
		page     string
		linesMax int
		subjects []string
	}{
		{"README.md", 140, []string{"make run", "make test", "```mermaid", "event loops", "slots", "shards", "Raft",
			"Pebble", "checkpoint", "CockroachDB", "PostgreSQL", "--join", "admin reshard", "linearizable", "Xeon"}},
		{"CONTRIBUTING.md", 80, []string{"make check", "docs/internals/"}},
	} {
		content, err := os.ReadFile(filepath.Join(root, c.page))
		program.Must(t, err)
		text := string(content)
		if lines := strings.Count(text, "\n"); lines > c.linesMax {
			t.Errorf("%s has %d lines, want at most %d: move details to the manual", c.page, lines, c.linesMax)
		}
		for _, subject := range c.subjects {
			if !strings.Contains(text, subject) {
				t.Errorf("%s does not mention %q", c.page, subject)
			}
		}
	}
}
