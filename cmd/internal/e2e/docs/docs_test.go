// Package docs runs the commands and examples in the documentation, and checks its statements against the code.
package docs

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/page"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/durable/recordtest/s3"
)

// root is the repository root.
const root = "../../../.."

func TestMain(m *testing.M) { program.Main(m) }

// norunMax limits the number of code blocks marked norun. Each must give a reason.
const norunMax = 30

// TestDocs runs the code blocks of each documentation page in order. See docs/internals/testing.md.
func TestDocs(t *testing.T) {
	norun := 0
	for _, p := range page.All(t, root) {
		for _, b := range p.Blocks {
			if b.Why != "" {
				norun++
				t.Logf("not run: %s: %s", b.At(), b.Why)
			}
		}
		t.Run(p.Path, func(t *testing.T) {
			t.Parallel()
			runPage(t, p.Blocks)
		})
	}
	if norun > norunMax {
		t.Errorf("%d blocks are not run, at most %d may be", norun, norunMax)
	}
}

func runPage(t *testing.T, blocks []*page.Block) {
	t.Helper()
	var r *reader
	for _, b := range blocks {
		checkBlock(t, b)
		if what := b.Opts["needs"]; what != "" && what != "postgres" && what != "s3" && !has(t, what) {
			continue
		}
		runs := slices.Contains([]string{"sh", "console", "output"}, b.Lang) || b.Opts["file"] != ""
		if b.Parsed() || !runs {
			continue
		}
		if r == nil {
			r = newReader(t)
		}
		if b.Opts["needs"] == "postgres" {
			r.env = append(r.env, postgres.StartLocal(t).Env()...)
			t.Cleanup(r.end) // stop the page's commands before the database stops
		}
		if b.Opts["needs"] == "s3" {
			r.env = append(r.env, s3.Start(t).Env()...)
			t.Cleanup(r.end)
		}
		r.run(b)
	}
}

// has reports whether a code block's prerequisite, Node.js or Chromium, is installed. In CI, a missing prerequisite
// fails the test.
func has(t *testing.T, what string) (is bool) {
	t.Helper()
	t.Run(what, func(t *testing.T) {
		needsNode(t)
		switch what {
		case "node":
		case "chromium":
			if _, err := exec.LookPath(cmp.Or(os.Getenv("CHROME_BIN"), what)); err != nil {
				needs.Met(t, err)
			}
		default:
			t.Errorf("needs=%s: want node, chromium, postgres or s3", what)
		}
		is = true
	})
	return is
}

// needsNode skips the test if Node.js or the examples' packages are missing. In CI it fails the test instead.
func needsNode(t *testing.T) {
	t.Helper()
	_, err := exec.LookPath("node")
	if err == nil {
		_, err = os.Stat(filepath.Join(root, "docs/examples/nakama-js/node_modules/@heroiclabs/nakama-js"))
	}
	if err != nil {
		needs.Met(t, err)
	}
}
